"""An HTTP proxy in front of one S3 server. It injects faults and records the requests."""

import contextlib
import dataclasses
import enum
import http.client
import http.server
import re
import threading
import urllib.parse

from ..harness.processes import check


class Fault(enum.Enum):
    SLOW_DOWN = "answers 503 without forwarding the request"
    LOSE_REPLY = "forwards the request, and closes the connection"
    CUT_BODY = "sends half of the response's body"
    HOLD = "forwards the request when the rule is released"
    DROP = "never forwards the request, and closes the connection when the rule is released"


@dataclasses.dataclass
class Rule:
    fault: Fault
    pattern: str  # searched in "METHOD /path?query"
    times: int
    hits: list[str] = dataclasses.field(default_factory=list)  # the requests that it applied to
    released: threading.Event = dataclasses.field(default_factory=threading.Event)


@dataclasses.dataclass(frozen=True)
class Exchange:
    """A request that the server has answered."""

    line: str
    status: int
    sent: int
    received: int
    fault: Fault | None


class Proxy(http.server.ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, upstream: int) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.upstream = upstream
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.exchanges: list[Exchange] = []
        self._rules: list[Rule] = []
        self._lock = threading.Lock()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def inject(self, fault: Fault, pattern: str, times: int = 1) -> Rule:
        """Rules apply in the order in which they were added."""
        with self._lock:
            self._rules.append(Rule(fault, pattern, times))
            return self._rules[-1]

    def take_rule(self, line: str) -> Rule | None:
        with self._lock:
            for rule in self._rules:
                if len(rule.hits) < rule.times and re.search(rule.pattern, line):
                    rule.hits.append(line)
                    return rule
            return None

    def matching(self, pattern: str) -> list[Exchange]:
        return [exchange for exchange in list(self.exchanges) if re.search(pattern, exchange.line)]

    def reset(self) -> None:
        """Forgets rules and exchanges. A rule that never applied has tested nothing."""
        with self._lock:
            rules, self._rules, self.exchanges = self._rules, [], []
        for rule in rules:
            rule.released.set()
            check(rule.hits, f"no request matched {rule.pattern} for {rule.fault.name}")


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Proxy

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):  # clients are killed, and abort responses
            super().handle()

    def do_GET(self) -> None:
        length = int(self.headers.get("Content-Length", 0))
        body = self.rfile.read(length)
        if len(body) < length:
            raise ConnectionAbortedError
        line = f"{self.command} {urllib.parse.unquote(self.path)}"
        rule = self.server.take_rule(line)
        fault = rule.fault if rule else None
        if rule and fault in (Fault.HOLD, Fault.DROP):
            rule.released.wait()
        if fault is Fault.DROP:
            raise ConnectionAbortedError
        if fault is Fault.SLOW_DOWN:
            error = b"<Error><Code>SlowDown</Code><Message>injected</Message></Error>"
            self._respond(503, [], error, len(error))
            return
        status, headers, answer = self._forward(body)
        self.server.exchanges.append(Exchange(line, status, len(body), len(answer), fault))
        if fault is Fault.LOSE_REPLY:
            raise ConnectionAbortedError
        if fault is Fault.CUT_BODY:
            self._respond(status, headers, answer[:len(answer) // 2], len(answer))
            raise ConnectionAbortedError
        self._respond(status, headers, answer, len(answer))

    do_PUT = do_POST = do_DELETE = do_GET

    def _forward(self, body: bytes) -> tuple[int, list[tuple[str, str]], bytes]:
        with contextlib.closing(
                http.client.HTTPConnection("127.0.0.1", self.server.upstream)) as upstream:
            # A server that refuses an upload may answer and close before it has read the body.
            with contextlib.suppress(ConnectionError):
                upstream.request(self.command, self.path, body, dict(self.headers.items()))
            response = upstream.getresponse()
            return response.status, response.getheaders(), response.read()

    def _respond(self, status: int, headers: list[tuple[str, str]], body: bytes,
                 length: int) -> None:
        self.send_response_only(status)
        for name, value in headers:
            if name.lower() not in ("connection", "content-length", "transfer-encoding"):
                self.send_header(name, value)
        self.send_header("Content-Length", str(length))
        self.end_headers()
        self.wfile.write(body)
