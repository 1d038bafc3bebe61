"""Runs in a guest: forwards a TCP port to a Unix socket. Usage: forward.py PORT SOCKET"""

import _thread
import socket
import sys


def copy(source: socket.socket, target: socket.socket) -> None:
    try:
        while data := source.recv(65536):
            target.sendall(data)
        target.shutdown(socket.SHUT_RDWR)
    except OSError:
        pass  # the other direction has ended the connection


def main() -> None:
    with socket.create_server(("", int(sys.argv[1]))) as listener:
        while True:
            client, _ = listener.accept()
            server = socket.socket(socket.AF_UNIX)
            server.connect(sys.argv[2])
            _thread.start_new_thread(copy, (client, server))
            _thread.start_new_thread(copy, (server, client))


if __name__ == "__main__":
    main()
