"""Holds the rows and goals of the comparison, and prints its table."""
from dataclasses import dataclass, field

OURS = ("1 head", "3 heads")
PEERS = ("MooseFS", "GlusterFS", "libgfapi")
BEST_MOUNT = "best mount"
REWRITE = "direct rewrite"
BARE_TCP = "bare TCP"
Medians = dict[str, float]  # by system or limit


@dataclass(eq=False)
class Row:
    """The goals held on a machine on which peers and limits reached the figures in `bases`.

    The first base that a run measures scales the goals. Without one they count as they stand.
    """

    work: str
    unit: str
    goals: tuple[float, float]  # with one head and with three
    bases: Medians = field(default_factory=dict)

    @property
    def rising(self) -> bool:
        return self.unit in ("/s", "%", "×")

    def reaches(self, value: float, goal: float) -> bool:
        if self.unit == "trips":
            value = round(value)  # the fraction is noise of the clock
        return value >= goal if self.rising else value <= goal


PUT = Row("put 1 GiB", "s", (1.6, 1.7), {"libgfapi": 2.68, REWRITE: 1.6})
GET_COLD = Row("get 1 GiB cold", "s", (0.7, 0.7), {"GlusterFS": 1.88})
GET_WARM = Row("get 1 GiB warm", "s", (0.5, 0.5), {"libgfapi": 0.7})
PUT_CPU = Row("CPU per GiB, put", "s", (1.8, 1.8), {BEST_MOUNT: 5.9})
GET_CPU = Row("CPU per GiB, warm get", "s", (0.8, 0.8), {BEST_MOUNT: 2.7})
PUT_64K = Row("put 64 KiB, 8 clients", "/s", (1500, 1500), {"MooseFS": 415})
PUT_TREE = Row("put -r of 64 KiB files", "/s", (2500, 2500), {"MooseFS": 415})
GET_64K = Row("get 64 KiB, 8 clients", "/s", (4000, 4000), {"MooseFS": 1552})
PUT_4K = Row("put 4 KiB, 8 clients", "/s", (5000, 3500), {"MooseFS": 489})
CREATE = Row("create, 16 clients", "/s", (10_000, 6000), {"MooseFS": 3137})
CREATE_ONE = Row("create, 1 client, p50", "ms", (0.4, 0.9))
STAT = Row("stat, 8 clients", "/s", (25_000, 25_000), {"MooseFS": 13_241})
STAT_GROWTH = Row("stat, 3 heads over 1 head", "×", (1, 1))
LIST = Row("list 1,000 names, 1 client", "/s", (1000, 1000))
LIST_LONG = Row("the same with all attributes", "/s", (1000, 1000))
START = Row("dfsctl --version", "ms", (6, 6))
LS = Row("dfsctl ls /", "ms", (9, 9))
LINK_GET = Row("get at 100 Mbit/s", "%", (95, 95), {BARE_TCP: 100})
LINK_PUT = Row("put at 100 Mbit/s", "%", (95, 95), {BARE_TCP: 100})
TRIPS_LS = Row("ls, with connecting", "trips", (3, 3))
TRIPS_4K = Row("put 4 KiB, with connecting", "trips", (4, 4))
TRIPS_64K = Row("put 64 KiB, with connecting", "trips", (6, 6))
ROWS = [each for each in list(globals().values()) if isinstance(each, Row)]


def figure(value: float | None) -> str:
    return "-" if value is None else f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


def goals_of(row: Row, medians: Medians) -> tuple[list[float], str]:
    """Returns the goals of this run, and a text that explains them."""
    def scaled(factor: float) -> str:
        return " / ".join(dict.fromkeys(figure(goal * factor) for goal in row.goals))

    sign = "≥" if row.rising else "≤"
    if mounts := [medians[name] for name in PEERS[:2] if name in medians]:
        medians = medians | {BEST_MOUNT: max(mounts) if row.rising else min(mounts)}
    for name, base in row.bases.items():
        if name in medians:
            factor = medians[name] / base
            return ([goal * factor for goal in row.goals],
                    f"{sign} {scaled(1 / base)} × {name} = {scaled(factor)}")
    return list(row.goals), f"{sign} {scaled(1)}"


def cells_of(row: Row, medians: Medians, peers: list[str]) -> list[str]:
    goals, explained = goals_of(row, medians)
    verdicts = ("-" if name not in medians else "met" if row.reaches(medians[name], goal)
                else "MISSED" for name, goal in zip(OURS, goals))
    limits = (f"{name} {figure(value)}" for name, value in medians.items()
              if name not in OURS + PEERS)
    return [f"{row.work}, {row.unit}", " / ".join(figure(medians.get(name)) for name in OURS),
            *(figure(medians.get(name)) for name in peers), "; ".join(limits), explained,
            " / ".join(verdicts)]


def print_table(titles: list[str], lines: list[list[str]]) -> None:
    """Prints Markdown with straight columns."""
    widths = [max(map(len, column)) for column in zip(titles, *lines)]
    for line in (titles, ["-" * width for width in widths], *lines):
        print("|", " | ".join(map(str.ljust, line, widths)), "|", flush=True)


def show(table: dict[Row, Medians]) -> None:
    peers = [name for name in PEERS if any(name in medians for medians in table.values())]
    print_table(["work", " / ".join(OURS), *peers, "limit", "goal", "verdict"],
                [cells_of(row, table[row], peers) for row in ROWS if row in table])
