"""Who may read which file. The model knows people and groups as objects, and never by a name or
a number."""
import dataclasses

thing = dataclasses.dataclass(eq=False)


def fresh(kind):
    return dataclasses.field(default_factory=kind)


@thing
class Human:
    label: str
    name: str  # in the cluster; empty after the removal of the user
    entry_name: str = ""  # in the directory; empty for a local user, and after leaving
    outside: bool = False
    uid: int = 0
    gid: int = 0
    present: bool = True

    @property
    def password(self):
        return f"the password of {self.label}"


@thing
class Team:
    label: str
    name: str  # for one of the directory, its cn
    unit: str = ""  # the DN above it; empty for a local group
    id: str = ""
    members: list = fresh(list)  # people and groups


@thing
class File:
    label: str
    owner: Human
    path: str = ""
    mode: int = 0o600
    team: Team = None
    listed: list = fresh(list)  # the people and groups of its access list
    allowed: list = fresh(list)  # by the policy of the bucket
    denied: list = fresh(list)


@thing
class Proof:
    """A log-in, a token, an access key or a link."""
    kind: str
    human: Human
    teams: set  # those that the person had at that time
    secret: object
    only: File = None  # it opens nothing else
    ended: bool = False


class Model:
    def __init__(self):
        self.humans, self.teams, self.files, self.proofs = [], [], [], []

    def present(self):
        return [human for human in self.humans if human.present]

    def teams_of(self, member):
        direct = {team for team in self.teams if member in team.members}
        return direct.union(*map(self.teams_of, direct))

    def end_proofs(self, human, kinds=("log-in", "token", "key", "link")):
        for proof in self.proofs:
            proof.ended |= proof.human is human and proof.kind in kinds

    @staticmethod
    def has_right(human, teams, file):
        if human is file.owner or human in file.listed or teams.intersection(file.listed):
            return True
        return bool(file.mode & (0o040 if file.team in teams else 0o004))

    def opens(self, proof, file):
        if proof.ended or proof.only not in (None, file):
            return False
        right = self.has_right(proof.human, proof.teams, file)
        if proof.kind != "key":
            return right
        who = proof.teams | {proof.human}
        return (right or bool(who.intersection(file.allowed))) and not who.intersection(file.denied)
