"""A seeded walk makes, renames and removes people and groups, in slapd and in the cluster. It uses
few names, so each comes again. After each step, every door must agree with people_model.py."""
import itertools
import json
import os
import random
import subprocess
import time
import urllib.parse

from context import Context
from gateway_client import Browser, basic
from mounting import Mount, need_fuse, token_for_others
from outside_entries import head_section
from outside_servers import BASE, GROUPS, PEOPLE, Directory
from people import DENIED, Person, administrator
from people_model import File, Human, Model, Proof, Team
from s3_client import s3_cluster, s3_of
from support import Failed, check, check_equal, test, wait_until

NAMES = ("ada", "ben", "jürgen", "4711", "eva", "kim")
LOCAL_NAMES = ("ada", "ben", "eva", "kim")
UNITS = (GROUPS, f"ou=sales,{GROUPS}")
BUCKET = "/s3/box"
PEOPLE_MAX, FILES_MAX, ENDED_MAX = 4, 3, 4


def bearer(token):
    return {"Authorization": f"Bearer {token}"}


class Doors:
    """Each reader returns the content, None after a refusal, or the text of another error."""

    def __init__(self, cluster):
        self.cluster = cluster
        self.mount = Mount(cluster, token_for_others(cluster), "cache-size=0")

    @staticmethod
    def content(answer, *refusals):
        return None if answer.status in (401, 403, *refusals) else answer.body.decode()

    @staticmethod
    def by_dfsctl(person, path):
        run = person.begin("cat", path)
        check(run.wait() in (0, DENIED), f"{run}: {run.err}")
        return run.out if run.code == 0 else None

    def by_mount(self, human, gids, path):
        done = subprocess.run(["cat", self.mount.directory + path], user=human.uid, group=human.gid,
                              extra_groups=gids, env={"LC_ALL": "C", "PATH": os.environ["PATH"]},
                              capture_output=True, encoding="utf-8", check=False)
        if done.returncode == 0:
            return done.stdout
        return None if "Permission denied" in done.stderr else done.stderr

    def by_http(self, target, headers=None, *refusals):
        return self.content(Browser(self.cluster).ask("GET", target, None, headers), *refusals)

    def read(self, proof, file):
        """What each door gives that takes this kind of proof."""
        path = urllib.parse.quote(file.path)
        if proof.kind == "log-in":
            return {"dfsctl": self.by_dfsctl(proof.secret, file.path)}
        if proof.kind == "token":
            return {"REST": self.by_http("/api/v1/files" + path, bearer(proof.secret)),
                    "WebDAV": self.by_http("/dav" + path, basic("any", proof.secret))}
        if proof.kind == "link":
            is_its_file = file is proof.only
            return {"link": self.by_http(proof.secret + "/files", None, 404)} if is_its_file else {}
        if not file.path.startswith(BUCKET):
            return {}
        return {"S3": self.content(proof.secret.another().get(file.path[3:], wanted=None))}


class Walk:
    """A method step_… returns False if it finds nothing to work on."""

    def __init__(self, t, seed):
        self.random = random.Random(seed)
        self.numbers = itertools.count(1)
        self.model = Model()
        self.directory = Directory(t)
        self.directory.change(f"dn: {UNITS[1]}\nobjectClass: organizationalUnit\n")
        settings = self.directory.settings() | {"ldap-follow-period": "200ms"}
        self.cluster = s3_cluster(t, settings=head_section(settings))
        self.ctl = self.cluster.ctl
        self.ctl("mkdir", "-m", "755", BUCKET)
        self.owner_of_bucket = s3_of(administrator(self.cluster))
        self.doors = Doors(self.cluster)

    def pick(self, things):
        things = list(things)
        return self.random.choice(things) if things else None

    def label(self, kind):
        return f"{kind}{next(self.numbers)}"

    @staticmethod
    def dn(thing):
        if isinstance(thing, Human):
            return f"cn={thing.label},{PEOPLE}"
        return f"cn={thing.name},{thing.unit}"

    def free_name(self, names, *attributes):
        taken = {getattr(human, each) for human in self.model.humans for each in attributes}
        return self.pick(name for name in names if name not in taken)

    def name_for_entry(self):
        local = {human.name for human in self.model.humans if not human.outside}
        return self.free_name([name for name in NAMES if name not in local], "entry_name")

    def groups_here(self):
        """The record of each group that the cluster has."""
        records = [each for each in self.ctl("--json", "user", "export").json if each["kind"] == 3]
        return {team: record for team in self.model.teams for record in records
                if (f"ldap {team.id}" in record["ids"] if team.unit
                    else record["name"] == team.name)}

    # --- proofs

    def terminal(self, human):
        person = Person(self.cluster, self.label("terminal"))
        person.name, person.password = human.entry_name or human.name, human.password
        return person

    def add_proof(self, kind, human, secret, only=None):
        self.model.proofs.append(Proof(kind, human, self.model.teams_of(human), secret, only))

    def proof_of(self, human, kind):
        return next((proof for proof in self.model.proofs if proof.human is human
                     and proof.kind == kind and not proof.ended and not proof.only), None)

    def equip(self, human):
        if not self.proof_of(human, "log-in"):
            person = self.terminal(human)
            person.login()
            self.add_proof("log-in", human, person)
            self.add_proof("token", human, person.ctl("token", "create").out.strip())
        if not self.proof_of(human, "key"):
            self.add_proof("key", human, s3_of(self.proof_of(human, "log-in").secret))

    def welcome(self, human):
        self.model.humans.append(human)
        self.equip(human)
        person = self.proof_of(human, "log-in").secret
        told = person.ctl("--json", "whoami").report
        if not human.uid:
            human.uid, human.gid = told["uid"], told["gid"]
        diary = File(self.label("diary"), human)
        token = self.proof_of(human, "token").secret
        Browser(self.cluster).api("PUT", "files", f"/home/{human.name}/diary", diary.label,
                                  bearer(token), wanted=201)
        self.model.files.append(diary)

    # --- people

    def step_add_local_user(self):
        name = self.free_name(LOCAL_NAMES, "name", "entry_name")
        if not name or len(self.model.present()) >= PEOPLE_MAX:
            return False
        human = Human(self.label("local"), name)
        person = self.terminal(human)
        administrator(self.cluster).ctl("user", "add", name, lines=["a first password"])
        person.login("a first password")
        person.ctl("passwd", lines=["a first password", human.password])
        return self.welcome(human)

    def step_add_entry(self):
        name = self.name_for_entry()
        if not name or len(self.model.present()) >= PEOPLE_MAX:
            return False
        human = Human(self.label("entry"), name, name, outside=True)
        lines = f"sn: x\nuid: {name}\nuserPassword: {human.password}\n"
        if self.random.random() < 0.6:
            human.uid, human.gid = 9000 - next(self.numbers), 100
            lines += (f"objectClass: posixAccount\nuidNumber: {human.uid}\ngidNumber: 100\n"
                      "homeDirectory: /\n")
        self.directory.change(f"dn: {self.dn(human)}\nobjectClass: inetOrgPerson\n{lines}")
        for holder in [each for each in self.model.humans if each.name == name]:
            self.terminal(human).login(wanted=DENIED)
            if holder.present or self.random.random() < 0.5:
                self.rename_user(holder, self.label("former"))
            else:
                self.remove_user(holder)
        return self.welcome(human)

    def rename_user(self, human, name):
        self.ctl("user", "rename", human.name, name)
        human.name = name
        self.model.end_proofs(human, ("log-in", "token"))

    def step_rename_user(self):
        human = self.pick(self.model.present())
        name = human and self.free_name(NAMES if human.outside else LOCAL_NAMES, "name",
                                        "entry_name")
        return self.rename_user(human, name) if name else False

    def step_rename_entry(self):
        human = self.pick(each for each in self.model.present() if each.outside)
        name = self.name_for_entry()
        if not human or not name:
            return False
        self.directory.modify(self.dn(human), "replace", "uid", name)
        human.entry_name = name
        told = self.terminal(human).ctl("--json", "login", name, lines=[human.password]).report
        return check_equal(told["user"], human.name, "the user of the renamed entry")

    def leave(self, human):
        human.present = False
        self.model.end_proofs(human)
        if human.entry_name:
            self.directory.delete(self.dn(human))
            human.entry_name = ""

    def remove_user(self, human):
        self.leave(human)
        self.ctl("user", "remove", human.name)
        human.name = ""

    def step_delete_entry(self):
        human = self.pick(each for each in self.model.present() if each.outside)
        return self.leave(human) if human else False

    def step_remove_user(self):
        human = self.pick(each for each in self.model.humans if each.name)
        return self.remove_user(human) if human else False

    # --- groups

    def free_place(self, outside):
        places = (itertools.product(("staff", "lab"), UNITS) if outside
                  else (("red", ""), ("blue", "")))
        taken = [(team.name, team.unit) for team in self.model.teams]
        return [place for place in places if place not in taken]

    def add_group(self, outside):
        place = self.pick(self.free_place(outside))
        if not place:
            return False
        team = Team(self.label("group"), *place)
        if outside:
            number = f"objectClass: extensibleObject\ngidNumber: {9000 - next(self.numbers)}\n"
            self.directory.change(f"dn: {self.dn(team)}\nobjectClass: groupOfNames\n"
                                  f"member: {BASE}\n{self.pick([number, ''])}")
            team.id = self.directory.id_of(self.dn(team))
        else:
            self.ctl("group", "add", team.name)
        self.model.teams.append(team)
        self.step_join(team)
        return True

    def step_add_local_group(self):
        return self.add_group(False)

    def step_add_group_entry(self):
        return self.add_group(True)

    def set_member(self, team, member, joins):
        if team.unit:
            self.directory.modify(self.dn(team), "add" if joins else "delete", "member",
                                  self.dn(member))
        else:
            self.ctl("group", "add-member" if joins else "remove-member", team.name, member.name)
        (team.members.append if joins else team.members.remove)(member)

    def step_join(self, only=None):
        pair = self.pick((team, human) for team in ([only] if only else self.model.teams)
                         for human in self.model.present()
                         if human not in team.members and (human.outside or not team.unit))
        return self.set_member(*pair, True) if pair else False

    def step_nest(self):
        entries = [team for team in self.model.teams if team.unit]
        pair = self.pick((outer, inner) for outer, inner in itertools.permutations(entries, 2)
                         if inner not in outer.members and inner not in self.model.teams_of(outer))
        return self.set_member(*pair, True) if pair else False

    def step_leave_group(self):
        pair = self.pick((team, member) for team in self.model.teams for member in team.members
                         if isinstance(member, Team) or member.present)
        return self.set_member(*pair, False) if pair else False

    def step_rename_group(self):
        # The directory does not change the lists that have the DN of a renamed group.
        pair = self.pick((team, name) for team in self.model.teams
                         for name, unit in self.free_place(bool(team.unit))
                         if unit == team.unit and not self.model.teams_of(team))
        if not pair:
            return False
        team, name = pair
        if team.unit:
            self.directory.rename(self.dn(team), f"cn={name}")
        else:
            self.ctl("group", "rename", team.name, name)
        team.name = name
        return True

    def step_remove_group(self):
        team = self.pick(self.model.teams)
        if not team:
            return False
        for outer in [each for each in self.model.teams if team in each.members]:
            self.set_member(outer, team, False)
        self.model.teams.remove(team)
        if team.unit:
            return self.directory.delete(self.dn(team))
        return self.ctl("group", "remove", team.name)

    # --- sharing

    def shared_files(self):
        return [file for file in self.model.files if file.path.startswith(BUCKET)]

    def settled_groups(self):
        """The names here of the groups that have a member, once they have followed their entry."""
        used = set().union(*map(self.model.teams_of, self.model.present()))

        def names():
            here = {team: each["name"] for team, each in self.groups_here().items() if team in used}
            return all(here[team].partition("~")[0] == team.name for team in here) and [here]
        return wait_until(names, "the names of the groups")[0]

    def step_share_by_mode(self):
        owner = self.pick(self.model.present())
        if not owner:
            return False
        if len(self.shared_files()) == FILES_MAX:
            self.model.files.remove(self.shared_files()[0])
        groups = self.settled_groups()
        label = self.label("file")
        file = File(label, owner, f"{BUCKET}/{label}", self.pick((0o600, 0o640, 0o640, 0o604)),
                    self.pick(groups))
        self.cluster.put_bytes(label.encode(), file.path)
        self.ctl("chown", f"{owner.name}:{groups.get(file.team, 0)}", file.path)
        self.ctl("chmod", f"{file.mode:o}", file.path)
        return self.model.files.append(file)

    def step_share_by_list(self):
        file, groups = self.pick(self.shared_files()), self.settled_groups()
        who = self.pick([*self.model.present(), *groups])
        if not file or not who:
            return False
        self.ctl("acl", "add", f"g:{groups[who]}:r" if who in groups else f"u:{who.name}:r",
                 file.path)
        return file.listed.append(who)

    def own_file(self):
        return self.pick(file for file in self.model.files if file.owner.present)

    def step_share_by_link(self):
        file = self.own_file()
        if not file:
            return False
        browser = Browser(self.cluster).log_in(self.terminal(file.owner).name, file.owner.password)
        order = {"expires_ms": int(time.time() * 1000) + 86_400_000}
        url = browser.api("POST", "link", file.path, order, wanted=201).json["url"]
        return self.add_proof("link", file.owner, url, file)

    def step_share_by_token(self):
        diary = self.pick(file for file in self.model.files
                          if file.owner.present and file not in self.shared_files())
        if not diary:
            return False
        made = self.proof_of(diary.owner, "log-in").secret.ctl(
            "token", "create", "--read-only", "--below", os.path.dirname(diary.path))
        return self.add_proof("token", diary.owner, made.out.strip(), diary)

    def step_share_by_policy(self):
        """The new policy has only principals that have a name now."""
        names = {team: f"group/{name}" for team, name in self.settled_groups().items()}
        names |= {human: f"user/{human.name}" for human in self.model.present()}
        if not names or not self.shared_files():
            return False
        statements = []
        for file in self.shared_files():
            file.allowed, file.denied = [self.pick(names)], [self.pick(names)]
            statements += [
                {"Effect": effect, "Principal": {"AWS": f"arn:aws:iam:::{names[who[0]]}"},
                 "Action": "s3:GetObject", "Resource": f"arn:aws:s3:::box/{file.label}"}
                for effect, who in (("Allow", file.allowed), ("Deny", file.denied))]
        text = json.dumps({"Version": "2012-10-17", "Statement": statements})
        return self.owner_of_bucket.another().put("/box", text, query={"policy": ""}, wanted=204)

    # --- judging

    def find_homes(self):
        homes = {entry["uid"]: entry["name"] for entry in self.ctl("--json", "ls", "/home").json}
        for diary in self.model.files:
            if not diary.path.startswith(BUCKET):
                owner = diary.owner
                check(owner.name in ("", homes[owner.uid]), f"the home of {owner}: {homes}")
                diary.path = f"/home/{homes[owner.uid]}/diary"

    def disagreement(self, proofs, humans):
        def wrong(door, human, file, got, opens):
            wanted = file.label if opens else None
            return got != wanted and f"{door} gives {human} {got!r}, not {wanted!r}, of {file}"
        groups = self.groups_here() if humans else {}
        for file in self.model.files:
            for proof in proofs:
                for door, got in self.doors.read(proof, file).items():
                    yield wrong(door, proof.human, file, got, self.model.opens(proof, file))
            for human in humans:
                teams = self.model.teams_of(human)
                gids = [groups[team]["gid"] for team in teams]
                yield wrong("the mount", human, file, self.doors.by_mount(human, gids, file.path),
                            self.model.has_right(human, teams, file))

    def await_agreement(self, proofs, humans=()):
        """The heads follow the directory, and the doors follow the heads, a moment later."""
        found = [None]

        def agrees():
            found[0] = next(filter(None, self.disagreement(proofs, humans)), None)
            return not found[0]
        try:
            wait_until(agrees, "all doors agree with the model")
        except Failed as failure:
            raise Failed(found[0] or str(failure)) from failure

    def take(self, step):
        """Returns whether the step has done something."""
        model = self.model
        before = {human: model.teams_of(human) for human in model.present()}
        open_before = [proof for proof in model.proofs if not proof.ended]
        if step() is False:
            return False
        for human, teams in before.items():
            if teams - model.teams_of(human):
                model.end_proofs(human)
            elif teams != model.teams_of(human):  # only new proofs are sure to have a new group
                model.proofs = [proof for proof in model.proofs if proof.human is not human
                                or proof.ended or proof.only]
        self.find_homes()
        # No log-in may help these to end.
        self.await_agreement([proof for proof in open_before if proof.ended])
        for human in model.present():
            self.equip(human)
        ended = [proof for proof in model.proofs if proof.ended]
        model.proofs = [proof for proof in model.proofs if proof not in ended[:-ENDED_MAX]]
        former = [file for file in model.files if not file.owner.present
                  and file not in self.shared_files()]
        model.files = [file for file in model.files if file not in former[:-2]]
        self.await_agreement(model.proofs, model.present())
        return True


def walk(t, seed, rounds):
    """Each round takes each kind of step once. A step that finds nothing tries again later."""
    walker = Walk(t, seed)
    kinds = sorted(name for name in vars(Walk) if name.startswith("step_"))
    plan = ["step_add_entry", "step_add_entry", "step_add_group_entry", "step_share_by_mode"]
    for _ in range(rounds):
        plan += walker.random.sample(kinds, len(kinds))
    plan += ["step_add_entry", "step_add_local_user", *["step_add_group_entry"] * 2]
    taken, waiting = [], []
    for name in plan:
        for each in [name, *(other for other in waiting if other != name)]:
            waiting = [other for other in waiting if other != each]
            try:
                (taken if walker.take(getattr(walker, each)) else waiting).append(each)
            except Failed as failure:
                raise Failed(f"seed {seed}, at {each} after {taken}: {failure}") from failure
    t.note(f"seed {seed}: {len(taken)} steps")
    return set(kinds) - set(taken)


@test
def every_door_agrees_with_a_model_of_people(t):
    need_fuse()
    given = os.environ.get("DFS_PEOPLE_SEEDS")
    if not given and not t.full:
        check_equal(walk(t, 1, 1), set(), "the kinds of steps that the short seed leaves out")
        return
    for seed in map(int, given.split(",")) if given else range(1, 11):
        own = Context(t.bin, False, t.conditions)
        try:
            walk(own, seed, 4)
        finally:
            own.close(False)
        t.note(*own.notes)
