// What an administrator sees and does in an incident, and the tabs that spare a shell.

import assert from "node:assert/strict";

import { with_cluster } from "./furnish.mjs";
import { dialog_of, is_closed, look_at } from "./looking.mjs";
import { Health, finding } from "./stand_in_health.mjs";

async function confirm(person, name) {
  await dialog_of(person).getByRole("button", { name, exact: true }).click();
  await is_closed(person);
}

// Later journeys get a healthy stand-in again.
async function during(stand_in, state, steps) {
  Object.assign(stand_in.cluster.health, state);
  try {
    await steps();
  } finally {
    stand_in.cluster.health = new Health();
  }
}

const acts_on_findings = ({ desk, admin, user }, stand_in) => during(stand_in, { findings: [
  finding("files-lost", "critical", "2 files are lost.", "No copy is left.", "List the files."),
  finding("disk-slow", "warning", "Writes may be slow.", "A disk of <u>b is slow.", "Check it."),
] }, async () => {
  const person = await desk.person(admin);
  const { page } = person;
  const alarm = page.locator(".alarm.bad", { hasText: "2 files are lost." });
  await alarm.waitFor();
  await look_at(person, "alarm");
  await alarm.click();
  await person.text("Files are out of reach");
  await look_at(person, "findings");
  const [lost, slow] = ["files-lost", "disk-slow"].map((id) => page.locator(`[data-key=${id}]`));
  assert.doesNotMatch(await lost.innerText(), /tcp:/);
  await lost.getByText("Details").click();
  await slow.getByRole("button", { name: "Mute" }).click();
  await confirm(person, "Mute");
  await page.getByText("1 notice or muted finding").click();
  assert.match(await lost.innerText(), /tcp:/, "an update has closed the details");
  await person.click("Unmute");
  await page.getByText("1 notice or muted finding").waitFor({ state: "detached" });

  const other = await desk.person(user);
  assert.equal(await other.page.locator(".alarm").count(), 0);
  await other.leave();

  await person.click("Show the files");
  await page.getByRole("row", { name: "/<i>thesis lost" }).waitFor();
  await page.keyboard.press("Escape");
  await person.click("Accept the loss");
  await page.getByLabel("To confirm").fill("2");
  await confirm(person, "Accept the loss");
  await lost.waitFor({ state: "detached" });
  await person.leave();
});

async function sees_who_answers_without_a_majority({ desk, admin }, stand_in) {
  const person = await desk.person(admin);
  const { page } = person;
  const findings = [finding("no-leader", "critical", "Nobody can open or change files.",
    "The machines storage-2 and storage-3 do not answer.", "Start one of them.")];
  await during(stand_in, { findings, led: false, silent: [2, 3] }, async () => {
    const row = page.getByRole("row", { name: "storage-2 does not answer" });
    await row.waitFor();
    await page.reload();
    await row.waitFor();
    await look_at(person, "no-majority");
    const stranger = await desk.person();
    await stranger.text("Start the stopped machines");
    await stranger.leave();
  });
  await page.getByRole("grid").waitFor();
  await page.route(/v1\/health/, (route) => route.abort());
  await person.text("This page is out of date");
  await person.leave();
}

async function sees_machines_use_and_jobs({ desk, admin }, stand_in) {
  const person = await desk.person(admin);
  for (const [tab, words] of Object.entries({ overview: /Free space2\.93 TiB/,
    nodes: /storage-1.*head 1, storage node 1, gateway.*1\.2\.3 · up for 3 days.*\/srv\/zdfs/,
    pools: /4\.74 TiB9\.47 TiB2\.93 TiB/, users: /5\.00 GiB4\.00 GiB in 2 buckets/,
    tasks: /moves small files into packs/ })) {
    await person.go(`/cluster/${tab}`);
    await person.page.locator(".view", { hasText: words }).waitFor();
    await person.picture(`use-${tab}`);
  }
  stand_in.cluster.more_buckets = 150;
  await person.go("/cluster/buckets");
  await person.click("Next page");
  await person.row("x-249").getByText("3.00 GiB").waitFor();
  await person.page.getByLabel("Name begins with").fill("pho");
  await person.click("Find");
  await person.row("photos").waitFor();
  stand_in.cluster.more_buckets = 0;
  await person.leave();
}

async function changes_settings_and_runs_checks({ desk, admin }, stand_in) {
  const person = await desk.person(admin);
  const { page } = person;
  await person.go("/cluster/settings");
  await person.click("Change: history-retention");
  await page.getByLabel("Value").fill(" 7d");
  await confirm(person, "Save");
  await person.click("Change: s3-webhook");
  await page.getByLabel("Name", { exact: true }).fill("thumbs");
  await page.getByLabel("Value").fill("https://thumbs.example/?a=1,2");
  await confirm(person, "Save");
  assert.deepEqual(stand_in.cluster.health.changes, [{ name: "history-retention", values: ["7d"] },
    { name: "s3-webhook", values: ["thumbs=https://thumbs.example/?a=1,2"] }]);
  await person.text("Download the certificate of the authority");
  await person.click("Further names");
  await dialog_of(person).locator("[name=names]").fill("a.example, b.example");
  await confirm(person, "Further names");
  assert.deepEqual(stand_in.cluster.health.changes.at(-1),
    { action: "on", names: ["a.example", "b.example"] });
  await person.click("Test the health webhook");
  await person.text("has taken the call");
  await look_at(person, "settings");

  await person.click("Checks", "link");
  await person.click("Check the files");
  await confirm(person, "Start");
  await person.text("has 1 of 2 copies");
  await person.click("Stop the check");
  await person.text("was stopped");
  await person.click("Start on all machines");
  await person.click("Pause: Node 2");
  await page.getByRole("row", { name: /storage-2.*paused/ }).waitFor();
  await look_at(person, "checks");
  await person.leave();
}

async function gives_a_service_user_a_token({ desk, admin }) {
  const person = await desk.person(admin);
  const { page } = person;
  const name = `robot${Date.now().toString(36)}`;
  await person.go("/cluster/users");
  await person.click("Add service user");
  await page.getByLabel("User name").fill(name);
  await confirm(person, "Create");
  await person.text(`Keys and tokens of ${name}`);
  await page.locator(".view-keys .tools button").last().click();
  await dialog_of(person).locator("[name=label]").fill("nightly");
  await page.keyboard.press("Enter");
  await person.click("Done");
  await page.getByRole("row", { name: "nightly" }).waitFor();
  await person.leave();
}

export default [acts_on_findings, sees_who_answers_without_a_majority, sees_machines_use_and_jobs,
  changes_settings_and_runs_checks, ...with_cluster(gives_a_service_user_a_token)];
