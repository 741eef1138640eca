"""Runs the commands of deploy/manual/use/rest.md as they stand there."""
import json
import re
import zipfile

from gateway_client import address_of
from marks import shows
from people import add_user, administrator
from support import MANUAL, MIB, check_equal, make_bytes, read_bytes, test, write_bytes


@test
@shows("deploy/manual/use/rest.md")
def each_command_of_the_rest_guide_succeeds(t):
    cluster = t.cluster(secure=True, storages=1, replicas=1, gateways=1)
    admin = administrator(cluster)
    ada = add_user(admin, "ada", home=True)
    admin.ctl("user", "add", "eva")
    notes, film = b"a note\n" * 50, make_bytes(5 * MIB, 1)
    write_bytes(t.path("notes.txt"), notes)
    write_bytes(t.path("film.mkv"), film)
    login = {"user": "ada", "password": ada.password}
    write_bytes(t.path("login.json"), json.dumps(login).encode())

    page = read_bytes(f"{MANUAL}/use/rest.md").decode()
    commands = "".join(re.findall(r"^    (.*\n)", page, re.M))
    gateway = "{}://{}:{}".format(*address_of(cluster))
    commands = commands.replace("https://gateway.example:8080", gateway)
    with ada.at_terminal():
        cluster.begin_shell(f'set -e; cd {t.directory}; PATH={t.bin}:$PATH\n'
                            f'curl() {{ command curl -sS --fail-with-body "$@"; }}\n'
                            f'{commands}').finish()

    check_equal(read_bytes(t.path("copy.txt")), notes, "the download")
    check_equal(cluster.get_bytes("/home/ada/film.mkv"), film, "the upload in pieces")
    check_equal(cluster.names_in("/home/ada"), ["film.mkv", "new.txt", "work"], "the names")
    for name in ("work.zip", "some.zip"):
        with zipfile.ZipFile(t.path(name)) as archive:
            check_equal(archive.read(archive.namelist()[-1]), notes, name)
