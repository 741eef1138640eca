#!/usr/bin/env python3
"""System tests: real processes on loopback, driven through local_cluster.sh and dfsctl.

Each test has folders and clusters of its own, all gone when it ends. Its name says what it shows.
"""
import argparse
import concurrent.futures
import fnmatch
import importlib.util
import json
import os
import re
import signal
import subprocess
import sys
import time
import traceback

import marks
import support
from context import Context
from lender import Lender
from mounting import hide_mounts_from_other_tests

# The import of a file registers its tests.
FILES = """
    transfers names odd_names moments habits saved_files membership faults crashes commands
    given_attributes python_client packages containers heads head_members head_events hosts
    new_machines new_disks disk_classes ailing_nodes compressed compressed_clients packs_compressed
    spread_reads slow_lines addresses power repair durability economy resume rebuild released
    archive restore_pages rest_page vault vault_troubles vault_proofs vault_providers vault_restore
    node_create hostile locks capture rights secure separate secrets_kept users encrypted history
    snapshots space file_commands links trees modes cache shell self_description event_replay
    event_tap gateway gateway_faults gateway_hostile s3_programs s3_hostile s3_protocol s3_files
    passwords renewals gateway_log_ins http_forms teams outside_log_ins outside_entries people_walk
    homes gateway_sharing gateway_uploads webdav http_conditions mounts mount_calls mount_faults
    mount_paths mount_holders mount_bytes exports mount_programs full_heads head_disks clocks
    head_setbacks owners vault_kits
    console transcripts pages mount_options deep_paths released_5b61899 test_script
    released_f11e9cd released_908af0d released_ad0678c two_systems slices building toolchain
    manual_commands guide_pages reports
    s3_policies s3_loopholes s3_browsers s3_habits s3_events s3_moving s3_moving_objects
    s3_encryption s3_keys s3_named_policies s3_teams s3_server_key
    gateway_refusals completion tree_links tree_doors s3_metadata mount_differential
    known_heads python_pools behind_proxies shared_with_me busy_gateways
    webdav_rules zip_readers gateway_threads
    s3_effects packs_on_the_wire mount_losses mount_present_rights
    mount_fencing mount_notify mount_results mount_following kube_writers
    mount_chaos mount_leases mount_write_back mount_keeper packs packs_recovery python_packs
    cluster_settings health administration self_service incidents rest_upkeep
    minio_translation minio_rights minio_moving minio_passes
    right_person second_factor
    kube_driver kube_chart kube_upkeep kube_people kube_systemd kube_volumes kube_servers
    maintenance growth named_machines volumes mount_past mount_hidden
    mount_kernels mount_containers mount_shutdown mount_emulated mount_stuck_files
    server_addresses server_doors server_keys stolen_head server_systemd server_life
    servers server_troubles python_package python_fsspec rolling_upgrade
    fair_shares whole_requests whole_moments one_winner https https_acme
    codes code_doors cold_data pool_safety vault_followers jobs restore_moves
    tarball tarball_systemd arm64 release_files
    """.split()
SYSTEM_PYTHON = "/usr/bin/python3"
COUNTS = re.compile(r"\d+ passed, \d+ failed")  # the last line of a run
OUTCOME = re.compile(r"^(?=(?:PASS|FAIL|SKIP) )", re.M)  # the first line of a test's report
LOGS_FOLLOW = "its logs are in "
WAITING_JOBS = 2
HANGS_AFTER = 20 * 60  # seconds of one test; there is no limit with --full


def wanted(function, patterns):
    name = function.__name__
    return not patterns or function.__module__ in patterns or any(
        fnmatch.fnmatchcase(name, pattern if "*" in pattern else f"*{pattern}*")
        for pattern in patterns)


def run_one(function, options, lender):
    """PASS, FAIL or SKIP."""
    begun = time.monotonic()
    context = Context(options.bin, options.full, marks.conditions_of(function), lender)
    saved = os.path.join(options.logs, function.__name__)
    problem = skipped = None
    try:
        signal.alarm(0 if options.full else HANGS_AFTER)
        function(context)
    except support.Skipped as reason:
        skipped = str(reason)
    except support.Failed as failure:
        problem = f"{failure}\n{place_of(failure)}"
    except Exception:  # pylint: disable=broad-except
        problem = traceback.format_exc()
    finally:
        signal.alarm(0)
        log_lines = context.logs() if problem else []
        if problem:
            context.save_logs(saved)
            log_lines.insert(0, f"{LOGS_FOLLOW}{saved}")
        try:
            context.close(options.keep)
            if problem:
                lender.close(options.keep)
        except support.Failed as failure:
            problem = f"{problem}\n{failure}" if problem else f"cleaning up: {failure}"
    if skipped and not problem:
        print(f"SKIP           {function.__name__}  skipped: {skipped}", flush=True)
        return "SKIP"
    outcome = "FAIL" if problem else "PASS"
    notes = "  " + ", ".join(context.notes) if context.notes else ""
    print(f"{outcome} {time.monotonic() - begun:6.1f} s  {function.__name__}{notes}", flush=True)
    if problem:
        for line in problem.rstrip().splitlines() + log_lines:
            print("       " + line)
        if options.keep:
            print(f"       kept in {context.directory}")
        sys.stdout.flush()
    return outcome


def run_here(tests, options):
    hide_mounts_from_other_tests()
    lender = Lender()
    try:
        return [run_one(function, options, lender) for function in tests]
    finally:
        lender.close(options.keep)


def place_of(failure):
    """Where in a test file it happened."""
    frames = traceback.extract_tb(failure.__traceback__)
    ours = [frame for frame in frames
            if not frame.filename.endswith(("run.py", "support.py", "checks.py"))]
    return "\n".join(f"at {os.path.basename(frame.filename)}:{frame.lineno}: {frame.line}"
                     for frame in reversed(ours or frames[-1:]))


def excerpt(report):
    """All that a failed test has said itself, without the logs of its cluster."""
    said, mark, logs = report.partition(LOGS_FOLLOW)
    return (said + mark + logs.partition("\n")[0]).rstrip()


def lane_of(function):
    return ("alone" if function in marks.alone else
            "waiting" if function in marks.mostly_waits else "usual")


def batches_of(tests):
    """The tests of each process: a single one, or those of a file that share clusters."""
    batches = {}
    for function in tests:
        key = function.__module__ if function in marks.shares_cluster else function
        batches.setdefault(key, []).append(function)
    return list(batches.values())


def print_batches():
    for layer in marks.LAYERS:
        for batch in batches_of(each for each in marks.TESTS if marks.layer_of(each) == layer):
            print(json.dumps({"file": batch[0].__module__, "lane": lane_of(batch[0]),
                              "layer": layer, "tests": [each.__name__ for each in batch]}))


def run_in_processes(tests, options):
    """First the tests that must be alone, then options.jobs at a time. Every test has folders and
    ports of its own, so they are in nobody's way."""
    children = set()
    failures = []

    def run(batch):
        command = [sys.executable, os.path.abspath(__file__), "--bin", options.bin, "--exact",
                   "--file", batch[0].__module__, "--logs", options.logs,
                   *(["--keep"] if options.keep else []), *(["--full"] if options.full else []),
                   *(function.__name__ for function in batch)]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, errors="replace") as child:
            children.add(child)
            output = child.communicate()[0]
            children.discard(child)
        lines = output.splitlines()
        if COUNTS.match(lines[-1] if lines else ""):
            lines.pop()  # of this batch
        output = "\n".join(lines)
        print(output, flush=True)
        reports = OUTCOME.split(output)[1:]
        failures.extend(excerpt(report) for report in reports if report.startswith("FAIL"))
        outcomes = [report[:4] for report in reports]
        if len(outcomes) < len(batch) or (child.returncode != 0 and "FAIL" not in outcomes):
            failures.append(f"FAIL the process of {batch[0].__name__} ended with "
                            f"{child.returncode}\n{output}")
            outcomes += ["FAIL"] * max(1, len(batch) - len(outcomes))
        return outcomes

    lanes = {"usual": options.jobs, "waiting": WAITING_JOBS, "alone": 1}
    pools = {lane: concurrent.futures.ThreadPoolExecutor(jobs) for lane, jobs in lanes.items()}
    outcomes = []
    try:
        for together in (("alone",), ("usual", "waiting")):
            runs = [pools[lane_of(batch[0])].submit(run, batch) for batch in batches_of(tests)
                    if lane_of(batch[0]) in together]
            outcomes += [outcome for each in runs for outcome in each.result()]
    finally:
        for pool in pools.values():
            pool.shutdown(wait=False, cancel_futures=True)
        for child in list(children):
            child.terminate()  # it cleans up after itself
    if failures:  # once more, for whoever sees only the end
        print("\nfailed:", *failures, sep="\n")
        print("", *(report.partition("\n")[0] for report in failures), sep="\n")
    return outcomes


def chosen(options):
    patterns = options.patterns + options.only
    if options.exact:
        return [function for function in marks.TESTS if function.__name__ in patterns]
    layers = options.layer or (marks.LAYERS if options.full else ("first", "deep"))
    return [function for function in marks.TESTS
            if wanted(function, patterns) and marks.layer_of(function) in layers
            and options.alone in (None, function in marks.alone)]


def interrupt(_signal, _frame):
    # A group of processes is told by the terminal and by its parent; only once ends the test, and
    # nothing its cleaning.
    for each in (signal.SIGINT, signal.SIGTERM):
        signal.signal(each, lambda *_: None)
    raise KeyboardInterrupt


def end_hanging_test(_signal, _frame):
    raise TimeoutError(f"the test still runs after {HANGS_AFTER} s")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", default="build/release/bin", help="folder of dfsd and dfsctl")
    parser.add_argument("patterns", nargs="*", metavar="PATTERN",
                        help="a file of tests, a part of a name, or a pattern with *")
    parser.add_argument("--only", action="append", default=[], metavar="PATTERN", help="the same")
    parser.add_argument("--exact", action="store_true", help="patterns are whole names")
    parser.add_argument("--file", metavar="NAME",
                        help="look only in this file of tests, which saves time at the start")
    parser.add_argument("--jobs", type=int, default=1, metavar="N",
                        help="run N tests at a time; those marked alone run before the others")
    parser.add_argument("--layer", action="append", choices=marks.LAYERS,
                        help="default: first and deep, and with --full also release")
    parser.add_argument("--alone", action=argparse.BooleanOptionalAction,
                        help="only the tests that need the machine alone, or only the others")
    parser.add_argument("--logs", default=os.path.join(support.ROOT, "build/test-logs/failed"),
                        metavar="DIR", help="gets a folder with the logs of each failed test")
    parser.add_argument("--list", action="store_true", help="print the names and end")
    parser.add_argument("--batches", action="store_true",
                        help="print the tests of each process as a line of JSON, and end")
    parser.add_argument("--keep", action="store_true", help="leave the folders for inspection")
    parser.add_argument("--full", action="store_true",
                        help="large files, more rounds, and long histories")
    parser.add_argument("--secure", action="store_true",
                        help="changes nothing: clusters have keys wherever a test allows it")
    options = parser.parse_args()
    os.environ["XDG_CONFIG_HOME"] = "/nonexistent"  # dfsctl must not find the user's own cluster
    for name in [options.file] if options.file else FILES:
        importlib.import_module(name)
    if options.batches:
        print_batches()
        return 0
    options.bin, options.logs = os.path.abspath(options.bin), os.path.abspath(options.logs)
    tests = chosen(options)
    if options.list:
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # its reader may have seen enough
        for function in tests:
            print(function.__name__)
        return 0
    for program in ("dfsd", "dfsctl", "dfs_load"):
        if not os.access(os.path.join(options.bin, program), os.X_OK):
            parser.error(f"no {program} in {options.bin}; build first or give --bin")
    for each in (signal.SIGINT, signal.SIGTERM):
        signal.signal(each, interrupt)
    signal.signal(signal.SIGALRM, end_hanging_test)
    outcomes = (run_in_processes if options.jobs > 1 else run_here)(tests, options)
    passed, failed, skipped = map(outcomes.count, ("PASS", "FAIL", "SKIP"))
    print(f"{passed} passed, {failed} failed" + (f", {skipped} skipped" if skipped else ""))
    return 0 if outcomes and not failed else 1


def use_python_with_modules():
    """The modules zmq and msgpack are packages of the system's Python, which may not be this."""
    found = all(importlib.util.find_spec(name) for name in ("zmq", "msgpack"))
    if not found and sys.executable != SYSTEM_PYTHON and os.access(SYSTEM_PYTHON, os.X_OK):
        os.execv(SYSTEM_PYTHON, [SYSTEM_PYTHON, *sys.argv])


if __name__ == "__main__":
    use_python_with_modules()
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit("interrupted")
