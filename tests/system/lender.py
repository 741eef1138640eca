"""Lets the tests of one file use the same cluster, one after the other."""
import dataclasses

from context import Context


class Lender:
    def __init__(self):
        self._kept = {}  # by its options: the context that owns a cluster, and its environment

    def lend(self, borrower, **options):
        """A cluster with an empty tree. Its programs print into the borrower's folder."""
        conditions = dataclasses.replace(borrower.conditions, shared=False)
        key = repr((conditions, sorted(options.items())))
        if key not in self._kept:
            owner = Context(borrower.bin, borrower.full, conditions)
            self._kept[key] = owner, {}  # close() must find it also if the start fails
            self._kept[key][1].update(owner.cluster(**options).environment)
        owner, environment = self._kept[key]
        cluster = owner.clusters[0]
        cluster.context, cluster.environment = borrower, dict(environment)
        for run in cluster.runs:
            run.end()
        if entries := cluster.ctl("--json", "ls", "/").json:
            cluster.ctl("rm", "-r", "--", *(entry["path"] for entry in entries))
        return cluster

    def keep(self, borrower, key, make):
        """What make(context) has given for this key. That context lasts until close()."""
        if key not in self._kept:
            owner = Context(borrower.bin, borrower.full)
            self._kept[key] = owner, {}
            self._kept[key][1]["made"] = make(owner)
        return self._kept[key][1]["made"]

    def close(self, keep):
        """Ends the clusters. The next test gets a new one."""
        while self._kept:
            self._kept.popitem()[1][0].close(keep)
