"""A web service for orders, on the stock server: order_service.py PORT HTTP-VERSION. It notes each order that it takes."""

import os
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

TAKEN = os.open("taken.txt", os.O_WRONLY | os.O_APPEND | os.O_CREAT)


class Orders(BaseHTTPRequestHandler):
    protocol_version = sys.argv[2]

    def do_POST(self):
        order = self.rfile.read(int(self.headers["Content-Length"])).decode()
        if self.headers["Authorization"] != "Bearer of-the-service":
            self.answer(401, "")
            return
        time.sleep(0.05)
        os.write(TAKEN, f"{self.headers['ce-subject']} {self.headers['ce-generation']} {order}\n".encode())
        if order.endswith("crash"):
            os._exit(1)
        self.answer(*((422, f"no such product in {order}") if order.endswith("bad") else (200, "")))

    def answer(self, status, text):
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, *_):
        pass


ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Orders).serve_forever()
