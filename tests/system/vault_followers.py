"""Files that come from a pool outside the vault."""
from marks import mostly_waits
from support import MIB, check, check_equal, make_bytes, test, wait_until
from vault_sites import Site, Vault, await_vault, second_zdfs


@test
@mostly_waits
def the_vault_is_not_up_to_date_before_a_renamed_file_has_followed(t):
    vault, site = Vault(t, second_zdfs(t)), Site(t).found()
    vault.add(site)
    site.ctl("pool", "create", "scratch", "--replicas", "1", "--vault", "off")
    site.ctl("mkdir", "/scratch")
    site.ctl("setattr", "--pool", "scratch", "/scratch")
    site.put_bytes(make_bytes(MIB), "/scratch/f")
    await_vault(site)
    site.ctl("tasks", "pause", "move")
    site.ctl("mv", "/scratch/f", "/f")
    moved = site.status()["applied"]
    waiting = site.begin("vault", "status", "--wait")
    wait_until(lambda: site.status()["vault"]["point_index"] >= moved, "a point with the new name")
    wait_until(lambda: "move is paused" in waiting.out + waiting.err, "the reason")
    check(waiting.running() and "up to date" not in site.ctl("vault", "status").out, "the status")
    site.ctl("tasks", "resume", "move")
    waiting.finish()
    site.burn()
    restored = Site(t).restore(site.password, *vault.restoring)
    check_equal(restored.get_bytes("/f"), make_bytes(MIB), "the file after a fire")
