// From a new server to an S3 client that works, without a command line. It prints the line for
// further machines; tests/system/administration.py starts two with it.
//   node new_cluster_journey.mjs FOLDER_FOR_PICTURES CONSOLE SCRATCH CLOSED_LDAP_ADDRESS
// ZDFS_VAULT has the endpoint, the access key and the secret of a store with the bucket "backup".

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";

import { Desk } from "./browser.mjs";
import { goes_around } from "./journeys_looks.mjs";
import { dialog_of, is_closed, look_at, press } from "./looking.mjs";
import { gets_a_working_s3_client, logs_in_for_the_first_time } from "./team_steps.mjs";

const [out, url, scratch, closed_ldap] = process.argv.slice(2);
const desk = new Desk(out, url);
const admin = `admin:${process.env.ZDFS_PASSWORD}`;
const [pool, group, folder] = ["<i>cold", "<b>lab", "<u>old"];
const slow = { timeout: 120000 };

const file = (name, text) => ({ name, mimeType: "text/plain", buffer: Buffer.from(text) });

async function saves_the_keys(person) {
  const { page } = person;
  await press(person, "Cluster", "link");
  await person.text("When will it be full?");
  await look_at(person, "overview");
  await press(person, "Save the keys", "link");
  const keys = await person.downloaded(() => press(person, "Download the keys"));
  await page.getByLabel("The saved file").setInputFiles(file("other", "no keys"));
  await press(person, "Check the copy");
  await page.locator(".notice.bad").waitFor();
  await person.text("not saved yet");
  await look_at(person, "backup");
  await page.getByLabel("The saved file").setInputFiles(keys);
  await press(person, "Check the copy");
  await page.getByText("saved", { exact: true }).waitFor();
  assert.ok((await readFile(await person.downloaded(() => press(person, "Download a backup"))))
    .length > 1000);
}

async function adds_two_machines(person) {
  const { page } = person;
  await press(person, "Machines", "link");
  await press(person, "Add machine");
  await page.getByLabel("Number of machines").fill("2");
  await page.keyboard.press("Enter");
  const line = await page.getByRole("region", { name: "Start a server" }).textContent();
  assert.doesNotMatch(await page.locator("body").textContent(), /agent|Create node/);
  await look_at(person, "invitation");
  console.log(line);
  await press(person, "Done");
  await page.getByRole("heading", { name: "<b>two</b>" }).waitFor(slow);
  await page.getByRole("button", { name: "Remove: Head 3" }).waitFor(slow);
  await look_at(person, "machines");
  await press(person, "Overview", "link");
  await page.getByText("1 machine", { exact: true }).waitFor(slow);
  await page.getByText("All is well", { exact: true }).waitFor(slow);
}

async function maintains_a_machine(person) {
  const { page } = person;
  await press(person, "Machines", "link");
  await press(person, "Maintain: Node 3");
  await press(person, "Begin maintenance");
  await person.text("The machine may stop now");
  await press(person, "Done");
  await press(person, "End maintenance: Node 3");
  await press(person, "End maintenance");
  await is_closed(person);
  await press(person, "Disks: Node 3");
  const path = await dialog_of(person).getByRole("heading", { name: /second$/ }).textContent();
  await press(person, `Drain: ${path}`);
  await press(person, "Drain");
  await page.getByRole("button", { name: `Remove: ${path}` }).press("Enter", slow);
  await page.keyboard.press("Enter");
  await person.text("That is not the name");
  await look_at(person, "disk-remove");
  await page.getByLabel("To confirm").fill(path);
  await page.keyboard.press("Enter");
  await person.text("unmount the disk");
  await press(person, "Done");
  await look_at(person, "disks");
  await page.keyboard.press("Escape");
}

async function makes_a_pool_for_a_folder(person) {
  const { page } = person;
  await press(person, "Pools", "link");
  await press(person, "Create pool");
  await page.getByLabel("Name of the pool").fill(pool);
  assert.equal(await page.getByRole("radio").count(), 4);
  await page.getByRole("radio", { name: /Code 2\+1 · room for .* if 1 machine fails/ })
    .press("Space");
  await page.getByLabel("Compress new files").press("Space");
  await look_at(person, "pool");
  await press(person, "Create");
  await page.getByRole("row", { name: pool }).getByText("2+1").waitFor();
  const compressed = page.getByRole("row", { name: pool }).getByText("compressed");
  await compressed.waitFor();
  await page.getByRole("columnheader", { name: "Saved by compression" }).waitFor();
  await press(person, `Change: ${pool}`);
  await page.getByLabel("Compress new files").press("Space");
  await press(person, "Save");
  await compressed.waitFor({ state: "detached" });

  await person.go("/files");
  await press(person, "New folder");
  await page.keyboard.type(`${folder}\n`);
  await is_closed(person);
  await person.go("/cluster/folders");
  await press(person, "Set up a folder");
  await page.getByLabel("Path").fill(`/${folder}/`);
  await page.keyboard.press("Enter");
  await page.getByLabel("Cold files").selectOption({ label: `They move to ${pool}` });
  await page.getByLabel("Space in GiB").fill("2");
  await look_at(person, "folder");
  await press(person, "Save");
  const row = page.getByRole("row", { name: folder });
  await row.getByText(`to ${pool} after 30 days`).waitFor();
  await row.getByText("of 2.00 GiB").waitFor();
  await look_at(person, "folders");
}

async function adds_people(person) {
  const { page } = person;
  await press(person, "Groups", "link");
  await press(person, "Add group");
  await page.keyboard.type(`${group}\n`);
  await is_closed(person);
  await press(person, "Users", "link");
  await press(person, "Add user");
  await page.keyboard.type("ben");
  await page.keyboard.press("Tab");
  await page.keyboard.type("a first one 1\n");
  await is_closed(person);
  await press(person, "Import users");
  await page.getByLabel("CSV file").setInputFiles(file("staff.csv", `user,groups\neva,${group}\n`));
  await press(person, "Check the file");
  await person.text("New users: 1.");
  await press(person, "Import");
  const saved = await person.downloaded(() => press(person, "Download the passwords"));
  await look_at(person, "import");
  await press(person, "Done");
  await press(person, "Groups", "link");
  await press(person, `Actions for ${group}`);
  await press(person, "Add members", "menuitem");
  await page.keyboard.type("ben\n");
  await page.getByRole("row", { name: group }).getByText("ben, eva").waitFor();
  await look_at(person, "groups");
  assert.match(await readFile(saved, "utf8"), /^user,password\neva,\w{20}\n$/);
  await gives_a_policy(person);
}

async function gives_a_policy(person) {
  const { page } = person;
  const policy = "<s>reports";
  await press(person, "Policies", "link");
  await press(person, "Add policy");
  await page.keyboard.type(`${policy}\n`);
  await press(person, `Actions for ${policy}`);
  await press(person, "Show or edit", "menuitem");
  await page.getByLabel("JSON, without Principal").fill("{}");
  await press(person, "Save");
  await page.getByText("the policy is not valid").waitFor();
  await page.keyboard.press("Escape");
  await press(person, `Actions for ${policy}`);
  await press(person, "Attach", "menuitem");
  await page.getByLabel("S3 refuses what").check();
  await page.getByLabel("Name", { exact: true }).fill("eva");
  await page.keyboard.press("Enter");
  await press(person, "Actions for eva");
  await press(person, "Change policies", "menuitem");
  await page.getByLabel("Policies, with commas").fill("readonly");
  await page.keyboard.press("Enter");
  await page.getByRole("row", { name: /eva User readonly S3 refuses/ }).waitFor();
  await look_at(person, "policies");
}

async function tests_log_ins(person) {
  const { page } = person;
  await press(person, "Log-ins", "link");
  const form = page.getByRole("form", { name: "LDAP" });
  await form.getByLabel("Address of the directory").fill(closed_ldap);
  await form.getByLabel("Account for searches").fill("cn=zdfs,dc=example");
  const secret = form.getByLabel("Password of that account", { exact: true });
  await secret.fill("hush hush");
  await form.getByLabel("Place of the users").fill("dc=example");
  await page.keyboard.press("Enter");
  await form.getByText(`Failed. ${closed_ldap}`).waitFor();
  await look_at(person, "log-ins");
  await form.getByRole("button", { name: "Test and save" }).press("Enter");
  await press(person, "Save anyway");
  await person.text("an empty field keeps it");
  assert.equal(await secret.inputValue(), "");
  await press(person, "Turn off: LDAP");
  await page.keyboard.type("ldap\n");
  await page.getByRole("button", { name: "Turn off: LDAP" }).waitFor({ state: "detached" });
}

async function sets_up_a_vault(person) {
  const { page } = person;
  const [endpoint, access_key, secret] = process.env.ZDFS_VAULT.split(" ");
  await press(person, "Backup", "link");
  await page.getByText("Set up a vault").press("Enter");
  for (const [label, text] of Object.entries({ "Bucket and prefix": "s3://backup/zdfs",
    "URL of the S3 server": endpoint, "Access key of the bucket": access_key,
    "Secret key of the bucket": secret, "New passphrase for the kit": "far from the fire",
    "The same passphrase again": "far from the fire", "Passphrase of the saved kit": "another",
    "Days to keep": "45",
  })) await page.getByLabel(label).fill(text);
  const kit = await person.downloaded(() => press(person, "Download the kit"));
  await page.getByLabel("The saved kit", { exact: true }).setInputFiles(kit);
  await press(person, "Start the vault");
  await person.text("does not open this kit");
  await look_at(person, "vault-set-up");
  await page.getByLabel("Passphrase of the saved kit").fill("far from the fire");
  await press(person, "Start the vault");
  await person.text("Still to send");
  await look_at(person, "vault");
  await page.getByText("Write a new kit").press("Enter");
  for (const [label, text] of Object.entries({ "Access key of the bucket": access_key,
    "Secret key of the bucket": secret, "New passphrase for the kit": "a new passphrase",
    "The same passphrase again": "a new passphrase",
    "Passphrase of the saved kit": "a new passphrase",
  })) await page.getByLabel(label).fill(text);
  const new_kit = await person.downloaded(() => press(person, "Download the kit"));
  await page.getByLabel("The saved kit", { exact: true }).setInputFiles(new_kit);
  await press(person, "Use this kit");
  await page.getByRole("button", { name: "Use this kit" }).waitFor({ state: "hidden" });
  const kept = async () => (await (await fetch("api/v1/cluster")).json()).vault.keep_ms;
  assert.equal(await page.evaluate(kept), 45 * 86_400_000);
  const has_point = async () => (await (await fetch("api/v1/cluster")).json()).vault.point_index;
  while (!await page.evaluate(has_point)) await page.waitForTimeout(200);
  await press(person, "Look into the vault");
  await press(person, "Restore /s3");
  await press(person, "Bring it back");
  await person.text("/s3 exists");
  await page.getByLabel("New path").fill("/s3-then");
  await press(person, "Bring it back");
  await person.text("all is back");
  await look_at(person, "vault-restore");
}

async function watches_the_cluster(person) {
  const { page } = person;
  await press(person, "Doctor", "link");
  await person.text("no keys wait to be saved");
  await look_at(person, "doctor");
  await press(person, "Audit", "link");
  await page.getByRole("row", { name: /keys-saved/ }).first().waitFor();
  await look_at(person, "audit");
  await page.getByLabel("User", { exact: true }).fill("eva");
  await page.keyboard.press("Enter");
  await page.getByRole("row", { name: /keys-saved/ }).first().waitFor({ state: "detached" });
  await press(person, "Tasks", "link");
  await page.getByRole("button", { name: "Rebalance" }).first().waitFor();
  await look_at(person, "tasks");
  await press(person, "Overview", "link");
  await press(person, "Day");
  await page.getByRole("img", { name: /^Traffic in the last 24 h\. Writing: now/ }).waitFor();
  assert.equal(await page.getByText("Next steps").count(), 0);
  await press(person, "Table: Space");
  await dialog_of(person).getByRole("row").nth(1).waitFor();
  await page.keyboard.press("Escape");
  await press(person, "中文");
  await page.setViewportSize({ width: 375, height: 720 });
  await goes_around(person, "new-chinese", Object.fromEntries(["overview", "nodes", "pools",
    "folders", "groups", "policies", "logins", "settings", "checks", "backup", "doctor", "audit"]
    .map((name) => [name, `/cluster/${name}`])));
}

await desk.open();
try {
  const person = await desk.person(admin);
  for (const step of [saves_the_keys, adds_two_machines, maintains_a_machine,
    makes_a_pool_for_a_folder, adds_people, tests_log_ins, sets_up_a_vault, watches_the_cluster]) {
    await step(person);
  }
  await person.leave();
  const ben = await logs_in_for_the_first_time(desk, "ben:a first one 1");
  await gets_a_working_s3_client(ben, { group, scratch });
  await ben.leave();
} catch (error) {
  await desk.browser.contexts().at(-1)?.pages()[0]?.screenshot({ path: `${out}/failed-new.png` });
  throw error;
} finally {
  await desk.close();
}
