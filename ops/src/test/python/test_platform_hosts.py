"""Tests the packages for Proxmox and Cinder, and what they do on their hosts."""

import configparser
import os
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import unittest

OPS = pathlib.Path(__file__).resolve().parents[3]

# The units of Proxmox 9 that matter here, and those after which each starts.
PROXMOX = {"pve-cluster": "", "pveproxy": "pve-cluster.service",
           "pve-ha-lrm": "pveproxy.service", "pve-guests": "pveproxy.service pve-ha-lrm.service"}


def run(*words: object, **variables: str) -> str:
    return subprocess.run([str(word) for word in words], env={"PATH": "/usr/bin", **variables},
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          check=False, timeout=100).stdout


def perl(module: str, code: str, *arguments: object) -> str:
    return run("perl", "-T", f"-I{OPS}/proxmox/lib", f"-MAshlar::Proxmox::{module}", "-e", code,
               *arguments)


class HostsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def unpack(self, build: str) -> None:
        self.assertEqual("", run(OPS / build, "1.0", self.root))
        self.assertEqual("", run("dpkg-deb", "-x", *self.root.glob("*.deb"), self.root))

    def test_systemd_runs_the_guests_only_while_the_daemons_run(self) -> None:
        self.unpack("proxmox/build")
        units = self.root / "usr/lib/systemd/system"
        run("cp", *OPS.glob("package/systemd/*"), *OPS.glob("nvme-host/*.service"), units)
        daemons = [f"ashlar-{name}.service" for name in ("api", "metadata", "nvme", "server")]
        storage, notice = "ashlar-proxmox-storage.service", "ashlar-proxmox-shutdown.service"
        run(OPS / "proxmox/debian/postinst", "configure",
            DPKG_ROOT=str(self.root), DPKG_MAINTSCRIPT_PACKAGE="ashlar-proxmox")
        enabled = os.listdir(self.root / "etc/systemd/system/multi-user.target.wants")
        for name, after in PROXMOX.items():
            (units / f"{name}.service").write_text(
                f"[Unit]\nAfter={after}\nWants={after} {' '.join(daemons + enabled)}\n"
                "[Service]\nExecStart=/bin/true\n")

        def describe(unit: str) -> str:
            text = run("systemd-analyze", "verify", "--man=no", units / unit,
                       SYSTEMD_LOG_LEVEL="debug")
            self.assertNotIn("ordering cycle", text)
            return text

        guests = describe("pve-guests.service")
        self.assertLessEqual({*daemons, storage}, set(re.findall(r"\tAfter: (\S+)", guests)))
        self.assertIn(notice, re.findall(r"\tBefore: (\S+)", guests))
        self.assertLessEqual({storage, "pve-ha-lrm.service"},
                             set(re.findall(r"\tBefore: (\S+)", describe(daemons[-1]))))
        self.assertNotIn("After: ashlar", describe("pveproxy.service"))
        self.assertIn("usage:", run(self.root / "usr/libexec/ashlar-proxmox/node-power",
                                    PERL5LIB=f"{self.root}/usr/share/perl5"))

    def power(self, node: str, call: str) -> str:
        return perl("Power", f"Ashlar::Proxmox::Power->new(directory => '{self.root}/stopping',"
                             f" node => '{node}')->{call}")

    def test_a_node_waits_for_the_guests_of_others_that_shut_down(self) -> None:
        for node in ("a", "b", "dead"):
            self.assertEqual("", self.power(node, "announce_shutdown"))
        os.utime(self.root / "stopping/dead", (0, 0))
        self.assertIn("still stopping on b;", self.power("a", "await_guests(0, 0)"))
        self.assertEqual("", self.power("b", "await_guests(0, 0)"))

    def test_the_kernel_is_not_asked_to_connect_to_a_dead_server(self) -> None:
        silent, refusing, live = (self.enterContext(socket.socket()) for _ in range(3))
        for each in (silent, refusing, live):
            each.bind(("127.0.0.1", 0))
        live.listen()
        silent.listen(0)  # once its queue is full, it drops every SYN
        self.enterContext(socket.create_connection(silent.getsockname()))
        ports = [str(each.getsockname()[1]) for each in (silent, refusing, live)]
        printed = perl("Nvme", """
            package Ashlar::Proxmox::Nvme;
            my @connected;
            *_run = sub { print "@_\\n"; push @connected, { directory => '/dev/null' }; '' };
            *_controllers = sub { @connected };
            *host_nqn = *subsystem_of = sub { 'nqn.a' };
            attach({ subsystem => 'nqn.a', device => '/dev/disk/by-id/a', addresses => [@ARGV] })
            """, *(f"127.0.0.1:{port}" for port in ports))
        self.assertEqual(ports[2:], re.findall(r"--trsvcid=(\d+)", printed), printed)
        self.assertRegex(printed, f"lacks a path: .*{ports[0]}: no answer; .*{ports[1]}: .*refused")

    def test_a_node_with_ashlar_auth_connects_only_with_its_key(self) -> None:
        code = """
            package Ashlar::Proxmox::Nvme;
            *_capture = sub { print "@_; "; (0, $ARGV[0]) };
            *_controllers = *Ashlar::Proxmox::Reachability::unreachable = sub { () };
            package Ashlar::Proxmox::Disk;
            *_exclude_others = sub { };
            *_request = sub { my (undef, undef, undef, %with) = @_; print "to $with{body}{node}; ";
                +{ nvme => { subsystem => 'nqn.s', device => '/dev/disk/by-id/a',
                             addresses => ['[::1]:1'] } } };
            eval { __PACKAGE__->new(prefix => '', storeid => 's', name => 'v', auth => 1)->activate
            }; print $@"""
        self.assertIn("to nqn.key; 30 ashlar-nvme connect nqn.s ::1 1; ",
                      perl("Disk", code, "nqn.key"))
        self.assertRegex(perl("Disk", code, "no key"), "^10 ashlar-nvme nqn; Ashlar: .*: no key")

    def test_a_second_node_gets_a_disk_only_for_a_migration_or_from_high_availability(self) -> None:
        def claim(config: str, node: str = "here", managed: str = "") -> str:
            return perl("Guests", """
                package Ashlar::Proxmox::Guests;
                *_files = sub { "/etc/pve/nodes/$ARGV[1]/qemu-server/7.conf" };
                *read_text = sub { $_[0] =~ /resources/ ? $ARGV[2] : $ARGV[0] };
                *hostname = sub { 'here.example' };
                print claim('s', 'vm-7-disk-1')""", config, node, managed)

        disk = "scsi0: s:base-1-disk-0/vm-7-disk-1,size=8G\n"
        self.assertEqual("refuse", claim(disk))
        self.assertEqual("join", claim(disk + "lock: migrate\n", "there"))
        self.assertEqual("join", claim("lock: migrate\nmp0: mp=/a,volume=s:vm-7-disk-1\n"))
        self.assertEqual("refuse", claim(disk + "[old]\nlock: migrate\n"))
        self.assertEqual("refuse", claim("scsi0: s:vm-7-disk-10\nlock: migrate\n"))
        self.assertEqual("take", claim(disk, managed="vm: 7\n\tstate started\n"))
        self.assertEqual("refuse", claim(disk, managed="vm: 70\n"))
        self.assertEqual("refuse", claim(disk, "there", "vm: 7\n"))

    def test_a_disk_is_flushed_before_it_is_detached(self) -> None:
        printed = perl("Disk", """
            package Ashlar::Proxmox::Nvme;
            *host_nqn = *check_unused = sub { 'nqn.a' };
            *flush = sub { print 'flush '; 0 };
            *detach = sub { print 'detach ' };
            package Ashlar::Proxmox::Disk;
            *_request = sub { +{ nvme => {} } };
            *_link = sub { '' };
            eval { __PACKAGE__->new(prefix => '', name => 'vm')->deactivate }; print $@""")
        self.assertRegex(printed, "^flush detach .*last writes may be lost")

    def test_a_clustered_cinder_accepts_the_packaged_driver(self) -> None:
        self.unpack("cinder/build-deb")
        code = """
import sys
from unittest import mock
for name in "cinder cinder.common cinder.context cinder.volume oslo_config oslo_log oslo_utils" \\
        .split():
    sys.modules[name] = mock.Mock()
sys.modules["cinder"].interface.volumedriver = lambda driver: driver
sys.modules["cinder.volume"].driver.VolumeDriver = object
from ashlar_cinder.driver import AshlarDriver
print(AshlarDriver.SUPPORTS_ACTIVE_ACTIVE)"""
        self.assertEqual("True\n", run(sys.executable, "-c", code,
                                       PYTHONPATH=f"{self.root}/usr/lib/python3/dist-packages"))

    def test_the_manual_gives_all_services_of_cinder_several_paths(self) -> None:
        page = (OPS / "docs/install/openstack.md").read_text(encoding="utf-8")
        settings = configparser.ConfigParser(default_section="none")  # as in oslo.config
        settings.read_string(re.findall(r"```ini\n(.*?)```", page, re.DOTALL)[0])
        for section in ("DEFAULT", "ashlar"):
            self.assertTrue(settings.getboolean(section, "use_multipath_for_image_xfer"))


if __name__ == "__main__":
    unittest.main()
