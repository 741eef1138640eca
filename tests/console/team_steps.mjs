// What a user does without an administrator, by keyboard. It needs a real cluster with S3.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdir, readFile, writeFile } from "node:fs/promises";

import { dialog_of, is_closed, look_at, press } from "./looking.mjs";

const block = ({ page }, name) => page.getByRole("region", { name, exact: true }).textContent();
const in_dialog = (person, name) =>
  dialog_of(person).getByRole("button", { name, exact: true }).press("Enter");
// A tab in the text is the key Tab.
async function types({ page }, text) {
  for (const part of text.split(/(\t)/)) {
    await (part === "\t" ? page.keyboard.press("Tab") : page.keyboard.type(part));
  }
}
async function confirms(person, name) {
  await dialog_of(person).getByLabel("To confirm").fill(name);
  await person.page.keyboard.press("Enter");
  await is_closed(person);
}

// `user` is NAME:PASSWORD, with the first password that an administrator has given.
export async function logs_in_for_the_first_time(desk, user) {
  const person = await desk.person();
  const { page } = person;
  await page.getByLabel("User name").fill(user.split(":")[0]);
  await page.getByLabel("Password", { exact: true }).fill(user.split(":")[1]);
  await page.keyboard.press("Enter");
  await page.getByLabel("New password").fill("my own one 3");
  await page.getByLabel("Password again").fill("my own one 3");
  await page.keyboard.press("Enter");
  await page.locator(".listing .empty").waitFor();
  return person;
}

// Makes the bucket "reports" with a policy for `group` and a rule, and a key. Then aws stores a
// file with the settings on the page. Returns a function that runs further commands of aws.
export async function gets_a_working_s3_client(person, { group, scratch }) {
  const { page } = person;
  await press(person, "Buckets", "link");
  await press(person, "Create bucket");
  await types(person, "reports\t ");
  await look_at(person, "bucket-create");
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "Suspend: Versioning" }).waitFor();

  await press(person, "Access", "link");
  await press(person, "Share the bucket");
  await page.getByLabel("With whom").selectOption("group");
  await page.getByLabel("Name", { exact: true }).fill(group);
  await page.keyboard.press("Enter");
  await page.getByRole("row", { name: group }).getByText("list and download").waitFor();

  await press(person, "Lifecycle", "link");
  await press(person, "Add rule");
  await types(person, "<i>old logs\tlogs/\t30");
  await look_at(person, "rule-add");
  await page.keyboard.press("Enter");
  await person.text("It deletes objects after 30 days.");

  await press(person, "All buckets", "link");
  await press(person, "Keys and tokens", "link");
  await press(person, "Create S3 key");
  await page.getByLabel("Label").fill("<u>laptop $(id)");
  await look_at(person, "key-create");
  await page.keyboard.press("Enter");
  await mkdir(`${scratch}/.aws`, { recursive: true });
  await writeFile(`${scratch}/.aws/config`, await block(person, "Add to ~/.aws/config"));
  const line = await block(person, "Run in a shell");
  await look_at(person, "key-made");
  await press(person, "Done");
  await page.getByRole("row", { name: "<u>laptop" }).waitFor();

  const run = (command) => execFileSync("sh", ["-c", command], { encoding: "utf8", cwd: scratch,
    env: { HOME: scratch, PATH: "/usr/bin:/bin", AWS_EC2_METADATA_DISABLED: "true" } });
  const aws = (words) => run(`${line.split(" s3 ls ")[0]} ${words}`);
  await writeFile(`${scratch}/a.txt`, "first");
  aws("s3 cp a.txt s3://reports/a.txt");
  assert.match(run(line), /a\.txt/);
  return aws;
}

// `api(method, path, body)` asks REST as this person.
export async function runs_a_bucket(person, api) {
  const { page } = person;
  const odd = "<i>x.txt";
  await api("PUT", `files/s3/reports/logs/${encodeURIComponent(odd)}?parents=1`, "log");
  const rules = "buckets/reports/documents/lifecycle";
  const tagged = "<Rule><ID>tagged</ID><Status>Enabled</Status><Filter><Tag><Key>a</Key>" +
    "<Value>&lt;u></Value></Tag></Filter><Expiration><Days>9</Days></Expiration></Rule>";
  await api("PUT", rules, (await api("GET", rules)).replace("</Rule>", `</Rule>${tagged}`));
  await person.go("/buckets/reports/lifecycle");
  await person.text("The form cannot show all of this");
  await press(person, "Change: <i>old logs");
  await page.getByLabel("Delete former versions").fill("7");
  await page.keyboard.press("Enter");
  await person.text("It deletes former versions after 7 days.");
  assert.match(await api("GET", rules), /<Key>a<\/Key><Value>&#60;u&#62;<\/Value>/);
  await look_at(person, "lifecycle");
  await press(person, "Preview");
  await person.text("The rules would delete nothing.");
  await page.getByLabel("Days from now").fill("40");
  await page.keyboard.press("Enter");
  await page.getByRole("row", { name: odd }).getByText("stays as a former version").waitFor();
  await look_at(person, "preview");
  await page.keyboard.press("Escape");
  await press(person, "Edit as text");
  const text = dialog_of(person).getByRole("textbox");
  await text.fill((await text.inputValue())
    .replace("<Days>30</Days>", "<Date>2020-01-01T00:00:00Z</Date>"));
  await in_dialog(person, "Save");
  await person.text("The rules would delete 1 item");
  await look_at(person, "rules-confirm");
  await page.keyboard.press("Escape");
  await person.text("Nothing was saved.");
  await in_dialog(person, "Cancel");

  await press(person, "Access", "link");
  await press(person, "Make public");
  await in_dialog(person, "Make public");
  await person.text("public by its policy");
  await look_at(person, "access");
  const open = await block(person, "The public address of each object begins with");
  assert.equal(await (await fetch(`${open}a.txt`)).text(), "first");
  await press(person, "Stop sharing: Everybody");
  await in_dialog(person, "Stop sharing");
  await page.getByText("private", { exact: true }).waitFor();

  await press(person, "CORS", "link");
  await press(person, "Add rule");
  await types(person, "https://<u>.example");
  await look_at(person, "cors-add");
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "Change: https://<u>.example" }).waitFor();
  await press(person, "Events", "link");
  await page.getByText("tell a webhook").waitFor();
  await press(person, "Add rule");
  await types(person, "<u>new\t\t\t\t\t<i>\n");
  await page.getByRole("button", { name: "Change: <u>new" }).waitFor();
  await look_at(person, "events");

  await api("DELETE", "files/s3/reports/a.txt");
  await press(person, "Objects and versions", "link");
  await page.getByRole("row", { name: "former version" }).getByRole("button").press("Enter");
  const saved = await person.downloaded(() => press(person, "Download", "menuitem"));
  assert.equal(await readFile(saved, "utf8"), "first");
  await look_at(person, "versions");
  await page.getByRole("row", { name: "former version" }).getByRole("button").press("Enter");
  await press(person, "Restore", "menuitem");
  await in_dialog(person, "Restore");
  await is_closed(person);
  assert.equal(await api("GET", "files/s3/reports/a.txt"), "first");
  await page.getByRole("row", { name: "a.txt" }).nth(2).waitFor(); // the list is drawn anew
  await press(person, "logs/", "link");
  await page.getByRole("row", { name: odd }).waitFor();
  await look_at(person, "versions-below");

  await press(person, "Settings", "link");
  await press(person, "Change: Quota");
  await types(person, "2\n");
  await person.text("of 2.00 GiB");
  await press(person, "Turn on: Object lock");
  await page.getByLabel("Protection of new versions").selectOption("compliance");
  await person.text("Nobody can undo this");
  await look_at(person, "lock");
  await confirms(person, "reports");
  await person.text("protected for 30 days");
  await look_at(person, "bucket");
}

export async function removes_a_bucket(person) {
  await person.go("/buckets/reports");
  await press(person, "Remove: Remove the bucket");
  await person.text(/It also deletes \d+ objects and versions for good/);
  await look_at(person, "bucket-remove");
  await confirms(person, "reports");
  await person.text("No buckets");
}

export async function keeps_and_shares_a_folder(person, api, { home, group, user }) {
  const { page } = person;
  const file = `files${home}/work/notes.txt`;
  await api("PUT", `${file}?parents=1`, "before");
  await person.go(`/files${home}/work`);
  await press(person, "Snapshots", "link");
  await press(person, "Create snapshot");
  await types(person, "<u>monday\n");
  await page.getByRole("link", { name: "<u>monday" }).waitFor();
  await look_at(person, "snapshots");
  await api("PUT", file, "after");
  await press(person, "<u>monday", "link");
  await person.text("In the snapshot “<u>monday”");
  await person.row("notes.txt").waitFor();
  await look_at(person, "in-snapshot");
  await person.go(`/snapshots${home}`);
  await press(person, "Actions for <u>monday");
  await press(person, "Restore the folder", "menuitem");
  await in_dialog(person, "Restore");
  await is_closed(person);
  assert.equal(await api("GET", file), "before");
  await press(person, "Actions for <u>monday");
  await press(person, "Delete", "menuitem");
  await confirms(person, "<u>monday");
  await person.text("No snapshots");
  await person.go(`/snapshots${home}/work`);
  await press(person, "Schedule");
  await in_dialog(person, "Save");
  await is_closed(person);
  await person.text("Hourly: 24, Daily: 30, Monthly: 12");

  await person.go(`/files${home}`);
  await person.row("work").waitFor();
  await look_at(person, "home");
  await person.row("work").press("Space");
  await press(person, "Share");
  await press(person, "With users or groups");
  await page.getByLabel("With whom").selectOption("group");
  await page.getByLabel("Name of the group").fill(group);
  await page.keyboard.press("Enter");
  await person.text(`Group: ${group}`);
  await look_at(person, "share-group");
  await page.keyboard.press("Escape");

  await press(person, user);
  await press(person, "Your quota", "menuitem");
  await person.text("of 1.00 GiB");
  await look_at(person, "quota");
  await press(person, "Done");
  await press(person, user);
  await press(person, "Keys and tokens", "menuitem");
  await press(person, "Create token");
  await types(person, "<i>desk\n");
  assert.match(await block(person, "Run in a shell"), new RegExp(`dfsctl mount --mkdir ${home} `));
  await look_at(person, "token-made");
  await press(person, "Done");
  await page.getByRole("row", { name: "<i>desk" }).waitFor();
  await look_at(person, "keys");
  await press(person, "End: <i>desk");
  await confirms(person, "<i>desk");
  await page.getByRole("row", { name: "<i>desk" }).waitFor({ state: "detached" });
}
