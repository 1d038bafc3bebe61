"""A mail server and a webhook receiver hear of a failure once, whichever peer leads."""

import contextlib
import email
import email.policy
import http.server
import json
import threading
import time
from typing import Any

from aiosmtpd.controller import Controller

from ..harness.processes import await_true, check
from .cluster import Cluster

ADDRESS, SMTP_PORT, HTTP_PORT = "10.77.0.100", 2525, 8080
QUIET_SECONDS = 25  # longer than the delay of any message that a change of leader could cause


class Inbox:
    """The titles of the messages that have arrived since the last check."""

    def __init__(self) -> None:
        self.mail: list[str] = []
        self.webhook: list[str] = []
        self.pings = 0

    async def handle_DATA(self, _server: Any, _session: Any, envelope: Any) -> str:
        message = email.message_from_bytes(envelope.content, policy=email.policy.default)
        self.mail.append(str(message["Subject"]))
        return "250 OK"

    def expect(self, *starts: str) -> None:
        """Checks that both receivers have got exactly these messages."""
        await_true(f"messages {starts}",
                   lambda: min(len(self.mail), len(self.webhook)) >= len(starts))
        for titles in (self.mail, self.webhook):
            check(len(titles) == len(starts) and all(
                title.startswith(f"[Ashlar] {start}") for title, start in zip(titles, starts)),
                f"expected {starts}, but got {titles}")
            titles.clear()


def notify(cluster: Cluster) -> None:
    inbox = Inbox()
    with contextlib.ExitStack() as stack:
        _listen(inbox, stack)
        cluster.ashlar("volume", "create", "db", "--size", "64MiB")
        cluster.ashlar("metadata", "transfer", "m1")
        cluster.ashlar("notify", "add", "admins", "--mail", "ops@example.com",
                       "--smtp", f"{ADDRESS}:{SMTP_PORT}", "--smtp-tls", "off")
        cluster.ashlar("notify", "add", "hook", "--webhook", f"http://{ADDRESS}:{HTTP_PORT}/hook")
        cluster.ashlar("notify", "add", "site", "--watchdog", f"http://{ADDRESS}:{HTTP_PORT}/ping",
                       "--every", "5s")
        inbox.expect("test message")

        cluster.kill("s3")
        inbox.expect("server-down (s3)")
        cluster.ashlar("metadata", "transfer", "m2")
        pings = inbox.pings
        time.sleep(QUIET_SECONDS)
        inbox.expect()
        check(inbox.pings >= pings + 2, "the new leader does not ping the watchdog")
        cluster.start("s3")
        cluster.ashlar("metadata", "transfer", "m3")
        inbox.expect("resolved: server-down (s3)")

        time.sleep(2)  # a leader that dies before it has recorded a delivery causes a repetition
        cluster.kill("m2")
        cluster.kill("m3")
        inbox.expect("no-quorum (m1)")
        cluster.start("m2", "m3")
        inbox.expect("resolved: no-quorum (m1)")
        time.sleep(QUIET_SECONDS)
        inbox.expect()


def _listen(inbox: Inbox, stack: contextlib.ExitStack) -> None:
    class Webhook(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            inbox.webhook.append(json.loads(body)["title"])
            self._accept()

        def do_GET(self) -> None:
            inbox.pings += 1
            self._accept()

        def _accept(self) -> None:
            self.send_response_only(204)
            self.end_headers()

    web = stack.enter_context(http.server.ThreadingHTTPServer((ADDRESS, HTTP_PORT), Webhook))
    threading.Thread(target=web.serve_forever, daemon=True).start()
    stack.callback(web.shutdown)
    mail = Controller(inbox, hostname=ADDRESS, port=SMTP_PORT, server_hostname="mail.example.com")
    mail.start()
    stack.callback(mail.stop)
