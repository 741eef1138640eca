"""The same calls through a mount, S3 and dfsctl. Paths begin in the tree of the chaos test.

A call returns None or False for a name that is missing. It raises OSError if it has no answer.
"""
import contextlib
import errno
import http.client
import json
import os
import subprocess

from s3_client import S3
from support import Failed, read_bytes, write_bytes

BUCKET = "/chaos"
TREE = "/s3" + BUCKET
NOT_FOUND = 3  # an exit status of dfsctl


class NoAnswer(OSError):
    def __init__(self, words):
        super().__init__(errno.EIO, words)


def unless(error, otherwise, function, *arguments):
    try:
        return function(*arguments)
    except error:
        return otherwise


class MountDoor:
    """Stays with the mount that `link` named at its start, even after that has died. So no call
    reaches the bare directory."""

    def __init__(self, link):
        self.mount_point = os.readlink(link)
        self.root = os.open(self.mount_point, os.O_PATH)
        with open(f"/proc/self/fdinfo/{self.root}", encoding="ascii") as file:
            number = next(line.split()[1] for line in file if line.startswith("mnt_id"))
        mounts = read_bytes("/proc/self/mountinfo").decode(errors="replace").splitlines()
        if not any(line.split()[0] == number and " - fuse" in line for line in mounts):
            self.close()
            raise NoAnswer("not mounted")

    def close(self):
        os.close(self.root)

    def local(self, path):
        return f"/proc/self/fd/{self.root}/{path}"

    def write(self, path, content):
        draft = self.local(f"{path}.{content[:24].decode()}")
        write_bytes(draft, content)
        os.rename(draft, self.local(path))

    def read(self, path):
        return unless(FileNotFoundError, None, read_bytes, self.local(path))

    def size(self, path):
        return unless(FileNotFoundError, None, os.path.getsize, self.local(path))

    def names(self, path):
        return unless(FileNotFoundError, [], os.listdir, self.local(path))

    def mkdir(self, path):
        return unless(FileExistsError, False, os.mkdir, self.local(path)) is None

    def rmdir(self, path):
        return unless(FileNotFoundError, False, os.rmdir, self.local(path)) is None


class S3Door:
    def __init__(self, url):
        self.s3 = S3(url, "anybody", "anything")

    def close(self):
        self.s3.connection.close()

    @contextlib.contextmanager
    def asking(self):
        try:
            yield
        except (OSError, Failed, http.client.HTTPException) as error:
            raise NoAnswer(str(error)) from error

    def find(self, method, path):
        with self.asking():
            answer = self.s3.ask(method, f"{BUCKET}/{path}", wanted=None)
        if answer.status not in (200, 404):
            raise NoAnswer(f"status {answer.status}")
        return answer if answer.status == 200 else None

    def write(self, path, content):
        with self.asking():
            self.s3.put(f"{BUCKET}/{path}", content)

    def read(self, path):
        answer = self.find("GET", path)
        return None if answer is None else answer.body

    def size(self, path):
        answer = self.find("HEAD", path)
        return None if answer is None else int(answer.headers["content-length"])

    def names(self, path):
        with self.asking():
            keys = self.s3.keys(BUCKET, path + "/")
        return list({key[len(path) + 1:].split("/")[0] for key in keys})


class DfsctlDoor:
    def __init__(self, program):
        self.program = program

    def close(self):
        pass

    def run(self, *words, content=b"", refusal=None):
        """Returns the output. None: the name is missing, or the message has `refusal` in it."""
        done = subprocess.run([self.program, *words], input=content, capture_output=True,
                              check=False)
        if done.returncode == 0:
            return done.stdout
        if refusal in done.stderr if refusal else done.returncode == NOT_FOUND:
            return None
        raise NoAnswer(done.stderr.decode(errors="replace"))

    def write(self, path, content):
        if self.run("put", "-", f"{TREE}/{path}", content=content) is None:
            raise NoAnswer("put has missed a name")

    def read(self, path):
        return self.run("cat", f"{TREE}/{path}")

    def size(self, path):
        output = self.run("--json", "stat", f"{TREE}/{path}")
        return None if output is None else json.loads(output)["size"]

    def names(self, path):
        output = self.run("--json", "ls", f"{TREE}/{path}") or b""
        return [json.loads(line)["name"] for line in output.splitlines()]

    def mkdir(self, path):
        return self.run("mkdir", f"{TREE}/{path}", refusal=b"exists") is not None

    def rmdir(self, path):
        return self.run("rmdir", f"{TREE}/{path}") is not None
