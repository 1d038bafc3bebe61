"""The test's direct access to a bucket, which bypasses the proxy."""

import base64
import dataclasses
import datetime
import hashlib
import hmac
import http.client
import time
import urllib.parse
from xml.etree import ElementTree

from ..harness.processes import check

NAME = "backups"
REGION = "eu-test-1"
ACCESS_KEY = "GK" + "a5" * 12  # the form that Garage requires
SECRET_KEY = "5a" * 32


def signed(method: str, path: str, query: str, headers: dict[str, str]) -> dict[str, str]:
    """Adds Signature Version 4 to headers whose names are in lower case."""
    now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    headers = {**headers, "x-amz-date": now, "x-amz-content-sha256": "UNSIGNED-PAYLOAD"}
    names = sorted(headers)
    canonical = "\n".join([method, path, query, *(f"{name}:{headers[name]}" for name in names),
                           "", ";".join(names), "UNSIGNED-PAYLOAD"])
    scope = [now[:8], REGION, "s3", "aws4_request"]
    text = "\n".join(["AWS4-HMAC-SHA256", now, "/".join(scope),
                      hashlib.sha256(canonical.encode()).hexdigest()])
    digest = f"AWS4{SECRET_KEY}".encode()
    for part in [*scope, text]:
        digest = hmac.digest(digest, part.encode(), "sha256")
    return {**headers, "authorization": f"AWS4-HMAC-SHA256 Credential={ACCESS_KEY}/"
            f"{'/'.join(scope)}, SignedHeaders={';'.join(names)}, Signature={digest.hex()}"}


@dataclasses.dataclass(frozen=True)
class Version:
    key: str
    query: str
    modified: datetime.datetime


class Bucket:
    def __init__(self, port: int, name: str = NAME) -> None:
        self.port, self.name = port, name

    def attempt(self, method: str, key: str = "", query: str = "", body: bytes = b"",
                headers: dict[str, str] | None = None) -> tuple[int, bytes]:
        """The query must be in canonical form. The status is 0 while nothing listens."""
        path = urllib.parse.quote(f"/{self.name}/{key}".rstrip("/"))
        own = {"host": f"127.0.0.1:{self.port}", **(headers or {})}
        if body:
            own["content-md5"] = base64.b64encode(hashlib.md5(body).digest()).decode()
        connection = http.client.HTTPConnection("127.0.0.1", self.port)
        try:
            connection.request(method, f"{path}?{query}".rstrip("?"), body,
                               signed(method, path, query, own))
            response = connection.getresponse()
            return response.status, response.read()
        except ConnectionError:
            return 0, b""
        finally:
            connection.close()

    def request(self, method: str, key: str = "", query: str = "", body: bytes = b"") -> bytes:
        status, answer = self.attempt(method, key, query, body)
        check(200 <= status < 300, f"{method} {key}?{query}: {status} {answer!r}")
        return answer

    def keys(self, prefix: str) -> list[str]:
        page = self.request("GET", query="list-type=2&prefix=" + urllib.parse.quote(prefix, ""))
        keys = ElementTree.fromstring(page).findall("{*}Contents/{*}Key")
        return [key.text or "" for key in keys]

    def create_with_lock(self) -> bool:
        return self.attempt("PUT", headers={"x-amz-bucket-object-lock-enabled": "true"})[0] == 200

    def set_default_retention(self, days: int) -> None:
        self.request("PUT", query="object-lock=", body=(
            "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule>"
            f"<DefaultRetention><Mode>COMPLIANCE</Mode><Days>{days}</Days></DefaultRetention>"
            "</Rule></ObjectLockConfiguration>").encode())

    def versions(self, kind: str = "Version") -> list[Version]:
        """Lists all elements of a kind, which is Version or DeleteMarker."""
        page = ElementTree.fromstring(self.request("GET", query="versions="))
        check(page.findtext("{*}IsTruncated") == "false", "the versions need several pages")
        return [Version(one.findtext("{*}Key", ""), "versionId=" + one.findtext("{*}VersionId", ""),
                        datetime.datetime.fromisoformat(one.findtext("{*}LastModified", "")))
                for one in page.findall("{*}" + kind)]

    def locked_until(self, version: Version) -> datetime.datetime:
        lock = ElementTree.fromstring(
            self.request("GET", version.key, "retention=&" + version.query))
        return datetime.datetime.fromisoformat(lock.findtext("{*}RetainUntilDate", ""))
