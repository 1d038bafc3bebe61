"""Starts a Kubernetes control plane, CoreDNS and three nodes inside the sandbox.

The control plane's network namespace routes between the nodes, and has no route out. The API
server and CoreDNS listen on their service addresses, so kube-proxy runs only where a scenario needs
other Services with an address.
"""

import contextlib
import functools
import json
import os
import pathlib
import secrets
import shlex
from collections.abc import Iterator

from ..harness import processes
from ..harness.conda import Environment
from ..harness.processes import Process, await_true, check
from . import sandbox
from .api import ADDRESS, Api, Object, is_ready

PROGRAMS = Environment("kubernetes-tools", "kubernetes-server=1.34.3", "kubernetes-client=1.34.3",
                       "kubernetes-helm=4.2.0", "coredns=1.8.4")
HOME = pathlib.Path("/run/cluster")  # exists only in the sandbox
NODES = ("node-1", "node-2", "node-3")
PAUSE_IMAGE = "localhost/pause:1"
DNS, ROUTER = "10.96.0.10", "10.0.0.1"
ENV = {"PATH": f"{HOME}/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": str(HOME), "LANG": "C.UTF-8",
       "KUBECONFIG": f"{HOME}/admin.kubeconfig"}

attempt = functools.partial(processes.attempt, env=ENV)
run = functools.partial(processes.run, env=ENV)


def define_resource(api_version: str, kind: str, plural: str, scope: str = "Namespaced") -> None:
    """Creates a stand-in for a custom resource definition, which accepts any content."""
    api, (group, version) = Api(HOME), api_version.split("/")
    schema = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    run("kubectl", "apply", "-f", "-", stdin=json.dumps({
        "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{plural}.{group}",
                     "annotations": {"api-approved.kubernetes.io": "unapproved, a stand-in"}},
        "spec": {"group": group, "scope": scope, "names": {"kind": kind, "plural": plural},
                 "versions": [{"name": version, "served": True, "storage": True,
                               "subresources": {"status": {}},
                               "schema": {"openAPIV3Schema": schema}}]}}))
    await_true(f"the API server lists {plural}", lambda: api.offers(api_version, plural))


def start_control_plane(logs: pathlib.Path) -> None:
    """The processes end with the sandbox."""
    def daemon(name: str, *words: object) -> Process:
        return Process(words, logs / f"{name}.log", ENV)

    _write_credentials()
    daemon("etcd", "etcd", f"--data-dir={HOME}/etcd", "--logger=zap", "--log-level=warn")
    api_server = daemon(
        "kube-apiserver", "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379",
        "--secure-port=443", f"--advertise-address={ROUTER}", "--allow-privileged",
        "--service-cluster-ip-range=10.96.0.0/24", "--authorization-mode=Node,RBAC",
        f"--token-auth-file={HOME}/tokens.csv", f"--tls-cert-file={HOME}/ca.crt",
        f"--tls-private-key-file={HOME}/key.pem", f"--service-account-key-file={HOME}/key.pem",
        f"--service-account-signing-key-file={HOME}/key.pem",
        "--service-account-issuer=https://kubernetes.default.svc",
        "--kubelet-preferred-address-types=InternalIP")
    api = Api(HOME)
    api_server.runs_until("it is ready", lambda: _responds(api))
    client = (f"--kubeconfig={ENV['KUBECONFIG']}", "--leader-elect=false", "--secure-port=0")
    daemon("kube-controller-manager", "kube-controller-manager", *client,
           f"--service-account-private-key-file={HOME}/key.pem", f"--root-ca-file={HOME}/ca.crt",
           f"--flex-volume-plugin-dir={HOME}/flex", "--node-monitor-grace-period=10m",
           "--pvclaimbinder-sync-period=1s")  # a claim that precedes its volume would wait 15 s
    # The scheduler can miss the binding of a pod's claim, and would then wait for 5 minutes.
    daemon("kube-scheduler", "kube-scheduler", *client,
           "--pod-max-in-unschedulable-pods-duration=10s")
    # The TTL is that of kubeadm's configuration.
    (HOME / "Corefile").write_text(f""". {{
        bind {DNS}
        errors
        kubernetes cluster.local {{
            kubeconfig {ENV['KUBECONFIG']} test
            ttl 30
        }}
    }}\n""")
    daemon("coredns", "coredns", "-conf", HOME / "Corefile")


def start_nodes(scratch: pathlib.Path, logs: pathlib.Path) -> None:
    """Returns when pods can run."""
    api = Api(HOME)
    nodes = {name: Process(_prepare_node(name, scratch), logs / f"{name}.log", ENV)
             for name in NODES}
    for name, node in nodes.items():
        node.runs_until("it is ready", lambda: is_ready(api.get(f"nodes/{name}")))
    await_true("the default service account", lambda: api.get("serviceaccounts/default", "default"))


def in_network_of(node: str) -> list[str]:
    """The prefix of a command that uses a node's network."""
    return ["nsenter", f"--net=/run/netns/{node}"]


@contextlib.contextmanager
def service_addresses() -> Iterator[None]:
    """Runs kube-proxy for each node, without the options that would change the machine's kernel."""
    with contextlib.ExitStack() as proxies:
        for node in NODES:
            proxies.enter_context(Process(
                [*in_network_of(node), "kube-proxy", f"--kubeconfig={ENV['KUBECONFIG']}",
                 f"--hostname-override={node}", "--cluster-cidr=10.244.0.0/16", "--oom-score-adj=0",
                 "--conntrack-max-per-core=0", "--conntrack-tcp-timeout-established=0",
                 "--conntrack-tcp-timeout-close-wait=0", "--iptables-localhost-nodeports=false"],
                HOME / f"kube-proxy-{node}.log", ENV))
        yield


@contextlib.contextmanager
def frozen(node: str) -> Iterator[None]:
    """Freezes all processes of a node. Its kernel still accepts connections and data."""
    groups = sandbox.recorded(sandbox.scratch() or pathlib.Path(), "cgroups")
    controls = [(pathlib.Path(group, node, file), freeze, thaw) for group in groups
                for file, freeze, thaw in sandbox.FREEZERS]
    control, freeze, thaw = min((each for each in controls if each[0].exists()),
                                key=lambda each: each[0].name != "freezer.state")
    control.write_text(freeze)
    try:
        yield
    finally:
        control.write_text(thaw)


@contextlib.contextmanager
def stopped(pattern: str) -> Iterator[None]:
    """Stops the sandbox's processes whose command lines match."""
    run("pkill", "-STOP", "-f", "--", pattern)
    try:
        yield
    finally:
        run("pkill", "-CONT", "-f", "--", pattern)


def volume_mounts(node: str) -> list[str]:
    """Returns the mounts of the CSI driver's volumes that a node's kubelet sees."""
    kubelet = run("pgrep", "-f", f"{HOME}/{node}/kubelet.json").strip()
    lines = pathlib.Path(f"/proc/{kubelet}/mounts").read_text().splitlines()
    return [line for line in lines
            if any(part in line for part in ("globalmount", "kubernetes.io~csi", "/ashlar/csi/"))]


def _responds(api: Api) -> bool:
    try:
        return bool(api.get("services/kubernetes", "default"))
    except OSError:
        return False


def _ip(*commands: str, node: str = "") -> None:
    run("ip", *(["-netns", node] if node else []), "-batch", "-", stdin="\n".join(commands))


def prepare_namespaces() -> None:
    links = json.loads(run("ip", "-json", "address"))
    check(os.getpid() == 1 and not any(link["addr_info"] for link in links),
          "the test is not in namespaces of its own")
    run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", "/run")
    (HOME / "bin").mkdir(parents=True)
    run("mount", "--bind", PROGRAMS.bin, HOME / "bin")
    _ip("link set lo up", f"address add {ADDRESS}/32 dev lo", f"address add {DNS}/32 dev lo",
        "link add lan type bridge", f"address add {ROUTER}/24 dev lan", "link set lan up")
    pathlib.Path("/proc/sys/net/ipv4/ip_forward").write_text("1")  # of this network namespace


def _write_credentials() -> None:
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=kubernetes",
        "-addext", f"subjectAltName=IP:{ADDRESS}", "-keyout", HOME / "key.pem",
        "-out", HOME / "ca.crt")
    users = {"admin": "admin,admin,system:masters"}
    users |= {node: f"system:node:{node},{node},system:nodes" for node in NODES}
    tokens = {user: secrets.token_hex() for user in users}
    (HOME / "token").write_text(tokens["admin"])
    (HOME / "tokens.csv").write_text("".join(f"{tokens[user]},{users[user]}\n" for user in users))
    for user, token in tokens.items():
        _write_json(HOME / f"{user}.kubeconfig", {
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {
                "server": f"https://{ADDRESS}", "certificate-authority": f"{HOME}/ca.crt"}}],
            "users": [{"name": user, "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": user}}]})


def _write_json(file: pathlib.Path, content: Object) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps(content, indent=2))
    file.chmod(0o600)


def _prepare_node(name: str, scratch: pathlib.Path) -> list[object]:
    """Creates a node's network, control groups and configuration, and returns its command."""
    index = NODES.index(name)
    address, pods = f"10.0.0.{11 + index}", f"10.244.{1 + index}.0/24"
    _ip(f"netns add {name}", f"link add {name} type veth peer name eth0 netns {name}",
        f"link set {name} master lan up", f"route add {pods} via {address}")
    _ip("link set lo up", f"address add {address}/24 dev eth0", "link set eth0 up",
        f"route add default via {ROUTER}", node=name)
    _configure_node(HOME / name, pods)
    groups = [pathlib.Path(group) / name for group in sandbox.recorded(scratch, "cgroups")]
    for group in groups:
        sandbox.create_cgroup(group)
    join = "".join(f"echo $$ >{shlex.quote(str(group))}/cgroup.procs; " for group in groups)
    return ["sh", "-ec", f'{join}exec "$@"', "sh", "nsenter", f"--net=/run/netns/{name}",
            "unshare", "--mount", "--pid", "--uts", "--ipc", "--cgroup", "--kill-child",
            "--mount-proc", pathlib.Path(__file__).with_name("node.sh"), name, scratch,
            *sandbox.recorded(scratch, "loop-devices")[index::len(NODES)]]


def _configure_node(home: pathlib.Path, pods: str) -> None:
    # host-local hands out addresses in sequence, so a new pod never has its predecessor's.
    _write_json(home / "cni/pods.conflist", {
        "cniVersion": "0.4.0", "name": "pods",
        "plugins": [{"type": "ptp", "ipam": {
            "type": "host-local", "subnet": pods, "routes": [{"dst": "0.0.0.0/0"}]}}]})
    (home / "containerd.toml").write_text(f"""
        version = 2
        root = "{home}/containerd"
        disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
        [debug]
        level = "warn"
        [plugins."io.containerd.grpc.v1.cri"]
        sandbox_image = "{PAUSE_IMAGE}"
        restrict_oom_score_adj = true
        disable_apparmor = true
        [plugins."io.containerd.grpc.v1.cri".cni]
        bin_dir = "/usr/lib/cni"
        conf_dir = "{home}/cni"
        """)
    _write_json(home / "kubelet.json", {
        "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
        "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
        "authorization": {"mode": "AlwaysAllow"},
        "clusterDNS": [DNS], "clusterDomain": "cluster.local", "resolvConf": "",
        "cgroupsPerQOS": False, "enforceNodeAllocatable": [], "failSwapOn": False,
        # Without control groups for its pods, the kubelet crashes when it tries to resize one.
        "featureGates": {"InPlacePodVerticalScaling": False},
        "protectKernelDefaults": True, "oomScoreAdj": 0, "makeIPTablesUtilChains": False,
        "localStorageCapacityIsolation": False, "volumePluginDir": f"{home}/flex",
        # The machine's free space must not evict pods or delete images.
        "evictionHard": {"memory.available": "1Mi"}, "imageGCHighThresholdPercent": 100,
        # Each mount and detach waits for the node to report the volumes that it uses.
        "nodeStatusUpdateFrequency": "1s", "nodeStatusReportFrequency": "5m",
        # Changed secrets reach the pods after this time instead of a minute.
        "syncFrequency": "10s"})
