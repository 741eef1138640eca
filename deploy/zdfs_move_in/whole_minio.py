"""The move of a whole MinIO: what comes before its buckets, and what comes after them."""
from __future__ import annotations

import argparse
import concurrent.futures
import time

from .buckets.classes import Classes
from .buckets.of_minio import MinioBucket, Shared
from .buckets.plain import PlainBucket
from .buckets.webhooks import move_webhooks
from .console import Console
from .ledger import Ledger
from .minio.source import Source
from .people.keys import Keys
from .people.plan import Key, Person, Plan
from .people.users import Users
from .problems import Difference
from .report import Report
from .rights.language import statements_of
from .rights.probes import Prober, places_in
from .stores import Store

ADMINISTRATOR = 2
GATEWAYS_FOLLOW_SECONDS = 1.0


class WholeMinio:
    def __init__(self, source: Source, new: Store, console: Console, options: argparse.Namespace,
                 report: Report) -> None:
        self.source, self.old, self.new = source, source.store, new
        self.console, self.jobs, self.report = console, options.jobs, report
        administrators = {each["uid"]: each["user"] for each in
                          console.rows("users", "users", "user") if each["role"] == ADMINISTRATOR}
        if not any(key["access_key"] == new.credentials().access_key
                   for user in administrators.values()
                   for key in console.ask("GET", "keys", user=user)["keys"]):
            raise Difference(f"the key of the profile {new.profile} belongs to no administrator "
                             "of its console. Make one with: dfsctl token create --s3")
        self.ledger = Ledger(console, self.old.profile, self.old.address, source.deployment,
                             {0, *administrators})
        owners = {each["name"]: each["uid"] for each in console.rows("buckets", "buckets")}
        moved_users = set(self.ledger.users.values())
        trusted = {name for name in owners if owners[name] in {*administrators, *moved_users}}
        names = self.old.bucket_names()
        if unknown := sorted(set(options.take_over) - set(names)):
            raise Difference(f"--take-over names {unknown[0]}, but MinIO has no such bucket")
        self.copies = [name for name in (*self.ledger.buckets, *options.take_over)
                       if name in trusted]
        self.removed = [name for name in self.copies
                        if name not in names and owners[name] in administrators]
        self.buckets = [name for name in names
                        if self._can_come(name, name in owners and name not in self.copies)]
        others = [name for name in sorted(owners.keys() - self.buckets)
                  if owners[name] not in moved_users]
        self.settings = console.settings()
        self.plan = Plan(source, self.settings, self.buckets, others, report)
        self.shared = Shared(console, Classes(console, report), source.encrypts_all)

    def _can_come(self, name: str, is_taken: bool) -> bool:
        if is_taken:
            self.report.lose(name, "it stays behind, because ZDFS has another bucket of this name",
                             "Rename that one. If it is an earlier copy, give it to admin, and add "
                             f"--take-over {name}.")
        elif name not in self.source.buckets:
            self.report.lose(name, "it stays behind, because the export of the buckets lacks it",
                             "Export them again.")
        return not is_taken and name in self.source.buckets

    def bucket(self, plain: PlainBucket) -> MinioBucket:
        return MinioBucket(plain, self.source.buckets[plain.name], self.shared)

    def _close_removed_buckets(self) -> None:
        for name in self.removed:
            self.report.lose(name, "MinIO no longer has this bucket, so the move makes it private",
                             "Remove it in ZDFS, or rename it.")
            if self.report.changes:
                self.new.request("DELETE", f"/{name}", {"policy": ""})
        self.ledger.buckets[:] = sorted({*self.buckets, *self.copies})
        if self.report.changes:
            self.ledger.save()

    def begin(self) -> None:
        self.source.tell_what_stays(self.report)
        self._close_removed_buckets()
        origins = self.source.settings.value("api", "cors_allow_origin")
        if origins and not self.settings.get("s3-cors"):
            self.report.note("browsers", f"MinIO lets the pages of {origins} use all buckets",
                             "If you have such pages, name their origins in the setting s3-cors.")
        Users(self.plan, self.console, self.ledger, self.report,
              Keys(self.new, self.console, self.report)).move()
        self.shared.webhooks = move_webhooks(self.source.settings, self.console, self.ledger,
                                             self.report)

    def summary(self) -> str:
        people = self.plan.people.values()
        return (f"{len(people)} users, {len(self.plan.groups)} groups, "
                f"{sum(len(each.keys) for each in people)} keys, "
                f"{len(self.plan.policies)} policies")

    def end(self) -> None:
        if self.report.compare:
            self._compare_rights()
        else:
            time.sleep(GATEWAYS_FOLLOW_SECONDS)

    def _compare_rights(self) -> None:
        prober, before, requests = Prober(self.old, self.new), self.report.differences, 0

        def compare(person: Person, key: Key) -> tuple[int, list[str]]:
            statements = [each for policy in (key.account.policy or {}, *person.originals)
                          for each in statements_of(policy)]
            return prober.compare(key.account.access_key, key.account.secret,
                                  places_in(statements, person.name_in_policies, self.buckets))

        pool = concurrent.futures.ThreadPoolExecutor(self.jobs)
        try:
            results = {f"key {key.account.access_key}": pool.submit(compare, person, key)
                       for person in self.plan.people.values() for key in person.keys}
            for subject, result in results.items():
                with self.report.attempt(subject):
                    count, differences = result.result()
                    requests += count
                    for difference in differences:
                        self.report.lose(subject, difference)
        finally:
            pool.shutdown(cancel_futures=True)
        print(f"rights: {requests} requests with {len(results)} keys, "
              f"{self.report.differences - before} differences")
