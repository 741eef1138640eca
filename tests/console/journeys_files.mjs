// What users do with their files, from the sign-up to the shared link.

import assert from "node:assert/strict";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";

import { names_in_zip, odd_name, shopping_list, with_cluster } from "./furnish.mjs";
import { two_pages } from "./samples.mjs";

async function signs_up_and_sees_only_what_is_theirs({ desk }) {
  const person = await desk.person();
  const { page } = person;
  await person.picture("door");
  await person.check_access();
  await page.getByLabel("User name").fill("nobody");
  await page.getByLabel("Password").fill("wrong");
  await person.click("Log in");
  await page.locator(".refused:not(:empty)").waitFor();

  const name = `carla${Date.now().toString(36)}`;
  await person.click("Create an account");
  await page.getByLabel("User name").fill(name);
  await page.getByLabel("Password", { exact: true }).fill("a good one 7");
  await page.getByLabel("Password again").fill("another");
  await person.click("Sign up");
  await person.text("The two passwords differ.");
  await page.getByLabel("Password again").fill("a good one 7");
  await person.picture("sign-up");
  await person.click("Sign up");

  await person.text(`Welcome, ${name}`);
  await page.getByRole("button", { name: "Choose files" }).waitFor();
  await person.picture("home");
  await person.check_access();
  await person.click(name);
  await page.getByRole("menuitem", { name: "Log out" }).waitFor();
  assert.equal(await page.getByRole("link", { name: "Cluster" }).count(), 0);
  await page.keyboard.press("Escape");
  await person.go("/cluster/nodes");
  await person.text(`Welcome, ${name}`);
  await person.click(name);
  await person.click("Log out", "menuitem");
  await person.text("Welcome back");
  await person.leave();
}

async function chooses_a_password_of_their_own({ desk }, stand_in) {
  stand_in.people.set("dora", { uid: 1900, admin: false });
  stand_in.passwords.set("dora", "made up by ada");
  stand_in.fresh.add("dora");
  const person = await desk.person();
  const { page } = person;
  await page.getByLabel("User name").fill("dora");
  await page.getByLabel("Password").fill("made up by ada");
  await person.click("Log in");
  await page.getByLabel("New password").fill("my own one 3");
  await page.getByLabel("Password again").fill("my own one 3");
  await person.picture("own-password");
  await person.click("Continue");
  await person.click("dora");
  await person.click("Change password", "menuitem");
  await page.getByLabel("Present password").fill("wrong");
  await page.getByLabel("New password").fill("another one 4");
  await page.getByLabel("Password again").fill("another one 4");
  await person.click("Change");
  await person.text("wrong password");
  await page.getByLabel("Present password").fill("my own one 3");
  await person.click("Change");
  await person.text("Your password is changed");
  await person.leave();
}

async function uploads_a_folder_and_tidies_up({ desk, user, home, scratch }) {
  const person = await desk.person(user);
  const { page } = person;
  await person.go(`/files${home}`);
  await person.click("New folder");
  await page.getByLabel("Name", { exact: true }).fill("summer");
  await person.click("Create");
  await person.row("summer").getByRole("link").click();
  await person.text("Nothing here yet");
  await person.picture("empty-folder");

  const folder = join(scratch, "tour");
  await mkdir(join(folder, "deeper"), { recursive: true });
  for (let i = 0; i < 200; i += 1) {
    await writeFile(join(folder, i % 2 ? "deeper" : "", `day ${i}.txt`), `Day ${i}\n`);
  }
  await person.drop([folder]);
  await person.page.getByText("200 files uploaded").waitFor({ timeout: 120000 });
  await person.picture("uploaded");
  await page.getByRole("region", { name: "Uploads" }).getByRole("button", { name: "Close" })
    .click();
  await person.row("tour").getByRole("link").click();
  await person.text("101 items");
  assert.equal(await page.locator("tbody tr").first().getByRole("link").innerText(), "deeper");

  await person.row("day 2.txt").click();
  await page.keyboard.press("F2");
  await page.getByLabel("Name", { exact: true }).fill("second day.txt");
  await page.keyboard.press("Enter");
  await person.row("second day.txt").click();
  await person.row("day 8.txt").click({ modifiers: ["Shift"] });
  await person.picture("selection");
  await person.click("Clear the selection");

  await person.row("day 4.txt").click();
  await person.click("Move");
  await page.getByRole("dialog").getByRole("button", { name: "deeper" }).click();
  await person.text("No folders in here");
  await person.click("Move here");
  await person.text("1 item moved to deeper");
  await person.row("day 4.txt").waitFor({ state: "detached" });

  await person.row("day 6.txt").click();
  await page.keyboard.press("Delete");
  await person.row("day 6.txt").waitFor({ state: "detached" });
  await page.locator(".toast", { hasText: "deleted" }).getByRole("button", { name: "Undo" })
    .click();
  await person.row("day 6.txt").waitFor();

  await person.row("day 6.txt").click();
  const saved = await person.downloaded(() => person.click("Download"));
  assert.equal(await readFile(saved, "utf8"), "Day 6\n");
  await person.leave();
}

async function downloads_folders_and_selections_as_zip({ desk, user, home }) {
  const person = await desk.person(user);
  await person.go(`/files${home}`);
  await person.row("trip").click();
  const saved = async () => names_in_zip(await person.downloaded(() => person.click("Download")));
  assert.ok((await saved()).includes("trip/deeper/map.txt"));
  await person.row(odd_name).click();
  const one = await person.downloaded(() => person.click("Download"));
  assert.equal(await readFile(one, "utf8"), "Odd\n");
  await person.row("evening.png").click({ modifiers: ["Control"] });
  assert.deepEqual(await saved(), [odd_name, "evening.png"]);
  await person.leave();
}

async function reads_texts_of_other_times_and_countries({ desk, user, home, api }) {
  const texts = { "1 gbk": ["c4e3bac3a3accac0bde7", "你好，世界"],
    "2 latin": ["4772f6df6520636166e9", "Größe café"],
    "3 shift-jis": ["82b182f182c982bf82cd90a28a45", "こんにちは世界"],
    "4 utf-16": ["fffe48006900604f", "Hi你"] };
  for (const [name, [hex]] of Object.entries(texts)) {
    await api("PUT", "files", `${home}/texts/${name}.txt`, Buffer.from(hex, "hex"));
  }
  await api("PUT", "files", `${home}/texts/5 paper.pdf`, two_pages());
  const person = await desk.person(user);
  const { page } = person;
  await person.go(`/files${home}/texts?open=1 gbk.txt`);
  for (const [, text] of Object.values(texts)) {
    await page.locator("pre", { hasText: text }).waitFor();
    if (text.startsWith("Hi")) await person.picture("charset");
    await person.click("Next file");
  }
  const has_viewer = await page.evaluate(() => navigator.pdfViewerEnabled);
  await (has_viewer ? page.locator("iframe.pdf").waitFor() : person.text("shows no PDF"));
  if (has_viewer) await page.waitForTimeout(2000);
  await person.picture("pdf");
  assert.ok(await page.getByRole("button", { name: "Next file" }).isDisabled());
  await page.getByRole("button", { name: "Close" }).press("ArrowLeft");
  await page.locator("pre", { hasText: "Hi你" }).waitFor();
  await person.check_access();
  await person.leave();
}

async function finds_what_was_deleted_in_the_trash({ desk, user, home, api }) {
  for (const name of ["needed.txt", "shameful.txt"]) {
    await api("PUT", "files", `${home}/old/${name}`, "Old\n");
    await api("DELETE", "files", `${home}/old/${name}`);
  }
  const person = await desk.person(user);
  await person.click("Trash", "link");
  await person.text("needed.txt");
  await person.picture("trash");
  await person.check_access();
  await person.click("Bring back: needed.txt");
  await person.text("“needed.txt” is back");
  await person.click("Remove for good: shameful.txt");
  await person.page.getByLabel("To confirm").fill("shameful.txt");
  await person.click("Remove for good");
  await person.page.getByText("shameful.txt").first().waitFor({ state: "detached" });
  assert.equal(await (await api("GET", "files", `${home}/old/needed.txt`)).text(), "Old\n");
  await person.leave();
}

async function is_kept_from_mistakes({ desk, user, home, scratch }) {
  const person = await desk.person(user);
  const { page } = person;
  await person.go(`/files${home}`);
  await person.row("list.txt").click();
  await person.click("Rename");
  await page.getByLabel("Name", { exact: true }).fill("trip/list.txt");
  await page.keyboard.press("Enter");
  await person.text("A name cannot contain “/”");
  await person.click("Cancel");
  await person.click("Clear the selection");

  await person.click("Earlier");
  const earliest = await page.getByLabel("Time").getAttribute("min");
  assert.ok(Date.now() - new Date(earliest) < 3600000, `the folder did not exist at ${earliest}`);
  assert.equal(await page.getByRole("button", { name: "1 day ago" }).count(), 0);
  await person.click("Cancel");
  await person.go(`/files${home}?at=1000ms`);
  await person.text("Nothing to show for this time");
  await person.picture("too-early");
  await person.click("Back to now", "link");
  await person.row("list.txt").waitFor();

  await person.go("/files");
  await person.text("You may only read here");
  await writeFile(join(scratch, "stray.txt"), "Stray\n");
  await person.drop([join(scratch, "stray.txt")]);
  await person.text("Nothing was uploaded");
  await person.leave();
}

async function finds_a_file_by_name({ desk, user, home }) {
  const person = await desk.person(user);
  await person.go(`/files${home}`);
  const box = person.page.getByRole("searchbox", { name: "Search" });
  await box.fill("day 7");
  await person.text("Nothing found");
  await box.press("Enter");
  await person.row("day 7.txt").first().waitFor();
  await person.picture("found");
  await box.fill("");
  await person.row("trip").waitFor();
  await person.leave();
}

async function looks_into_files_and_their_past({ desk, user, home, scratch }) {
  const person = await desk.person(user);
  const { page } = person;
  await person.go(`/files${home}`);
  await person.row("list.txt").waitFor();
  await writeFile(join(scratch, "list.txt"), shopping_list("butter"));
  await person.drop([join(scratch, "list.txt")]);
  await person.picture("there-already");
  await person.click("Replace");
  await person.text("1 file uploaded");
  await person.row("evening.png").getByRole("link").click();
  await page.locator(".picture img").waitFor();
  await page.waitForFunction(() => document.querySelector(".picture img").naturalWidth === 640);
  await person.picture("picture");
  await page.keyboard.press("Escape");

  await person.row(odd_name).getByRole("link").click();
  await page.locator("pre", { hasText: "Odd" }).waitFor();
  await page.keyboard.press("Escape");
  await person.row("list.txt").getByRole("link").click();
  await page.getByText("butter").waitFor();
  await person.check_access();
  await person.click("Versions", "tab");
  await page.getByRole("button", { name: "Changes" }).first().click();
  await page.locator(".diff .went", { hasText: "bread" }).waitFor();
  await page.locator(".diff .came", { hasText: "butter" }).waitFor();
  await person.picture("versions");
  await person.check_access();
  await page.getByRole("button", { name: "Restore" }).click();
  await page.locator(".versions li").nth(2).waitFor();
  await person.click("Preview", "tab");
  await page.locator("pre", { hasText: "bread" }).waitFor();
  assert.equal(await page.getByRole("tab", { name: "Storage" }).count(), 0);
  await page.keyboard.press("Escape");
  await page.getByRole("dialog").waitFor({ state: "detached" });
  await person.leave();
}

async function brings_back_what_was_deleted_earlier({ desk, user, home }) {
  const person = await desk.person(user);
  const { page } = person;
  await person.go(`/files${home}/trip`);
  await person.row("day 9.txt").click();
  const before = Date.now();
  await person.click("Delete");
  await person.row("day 9.txt").waitFor({ state: "detached" });
  await person.click("Earlier");
  await page.getByLabel("Time").waitFor();
  await person.check_access();
  await page.keyboard.press("Escape");
  await person.go(`/files${home}/trip?at=${before}ms`); // the dialog knows minutes only
  await person.row("day 9.txt").getByRole("link").click();
  await page.locator("pre", { hasText: "Day 9" }).waitFor();
  await page.keyboard.press("Escape");
  await person.row("day 9.txt").click();
  await page.keyboard.press("Escape");
  await person.picture("past");
  await person.check_access();
  await person.row("day 9.txt").click();
  await person.click("Restore");
  await person.text("“day 9.txt” is back");
  await person.row("day 9.txt").waitFor();
  await person.leave();
}

async function works_without_a_mouse({ desk, user, home }) {
  const person = await desk.person(user);
  const { page } = person;
  await person.go(`/files${home}`);
  const trip = person.row("trip");
  await trip.focus();
  await page.keyboard.press("Enter");
  await person.row("deeper").focus();
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Space");
  await page.keyboard.press("Shift+ArrowDown");
  await person.text("2 selected");
  await page.keyboard.press("Control+a");
  await person.text(/^\d\d+ selected/);
  await page.keyboard.press("Escape");
  await page.getByText("selected").waitFor({ state: "detached" });
  await page.keyboard.press("Backspace");
  await trip.waitFor();
  await person.leave();
}

async function is_told_what_is_closed_or_gone({ desk, user }, stand_in) {
  const person = await desk.person(user);
  await person.go("/files/ada");
  await person.text("You may not look in here");
  await person.picture("closed");
  await person.go("/files/for all to read");
  await person.text("You may only read here");
  await person.picture("read-only");
  await person.go("/files/never/there");
  await person.text("This folder is gone");
  await person.go("/files");
  await person.row("films").waitFor();
  stand_in.sessions.clear();
  await person.click("Name");
  await person.row("films").getByRole("link").click();
  await person.text("Your session has ended");
  await person.leave();
}

export default [signs_up_and_sees_only_what_is_theirs, chooses_a_password_of_their_own,
  uploads_a_folder_and_tidies_up, finds_a_file_by_name, looks_into_files_and_their_past,
  reads_texts_of_other_times_and_countries, brings_back_what_was_deleted_earlier,
  works_without_a_mouse, is_told_what_is_closed_or_gone,
  ...with_cluster(downloads_folders_and_selections_as_zip, finds_what_was_deleted_in_the_trash,
    is_kept_from_mistakes)];
