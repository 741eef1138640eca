// What administrators see and do.

import { spawn } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";

import { dfsctl, with_cluster } from "./furnish.mjs";

async function sees_how_the_cluster_is({ desk, admin }) {
  const person = await desk.person(admin);
  const { page } = person;
  await person.click("Cluster", "link");
  await page.locator(".health").waitFor();
  await page.locator(".health").getByText(/may fail now\. Limited by: the /).waitFor();
  await page.getByRole("row", { name: /leader/ }).waitFor();
  await page.locator(".chart small").first().waitFor();
  await person.picture("cluster");
  await person.check_access();
  for (const name of ["Pools", "Buckets", "Tasks", "Locks", "Users"]) {
    await page.getByRole("main").getByRole("link", { name, exact: true }).click();
    await page.locator(".view").locator("article, table, .empty").first().waitFor();
    await person.picture(`cluster-${name.toLowerCase()}`);
    await person.check_access();
  }
  await person.leave();
}

async function sees_where_a_file_lives({ desk, admin, home }) {
  const person = await desk.person(admin);
  const { page } = person;
  await person.go(`/files${home}`);
  await person.row("film.mkv").getByRole("link").click();
  await person.click("Storage", "tab");
  await person.text("Safely stored");
  await page.locator(".blocks i.has").first().waitFor();
  await person.picture("storage");
  await person.check_access();
  await page.keyboard.press("Escape");
  await person.row("list.txt").getByRole("link").click();
  await person.click("Storage", "tab");
  await person.text("Small enough to be kept with its name");
  await person.leave();
}

async function creates_a_node({ desk, admin }) {
  const person = await desk.person(admin);
  const { page } = person;
  await person.go("/cluster/nodes");
  const cards = page.locator("article.card");
  await cards.first().waitFor();
  const before = await cards.count();
  await person.click("Create node");
  await page.getByRole("dialog").getByLabel("Machine").waitFor();
  await person.picture("node-create");
  await person.click("Create");
  await cards.nth(before).waitFor({ timeout: 60000 });
  await person.picture("nodes");
  await person.check_access();
  await person.leave();
}

async function drains_and_removes_a_node({ desk, admin }, _stand_in) {
  const person = await desk.person(admin);
  const { page } = person;
  await person.go("/cluster/nodes");
  await person.click("Remove: Node 3");
  await page.getByLabel("To confirm").fill("storage/3");
  await person.click("Remove");
  await person.text(/holds the only copy/);
  await person.picture("node-refused");
  await person.click("Cancel");
  await person.click("Drain: Node 3");
  await person.click("Drain");
  await person.text("Node 3 hands over what it has");
  await person.text("empty, can be removed");
  await person.click("Remove: Node 3");
  await page.getByLabel("To confirm").fill("storage/3");
  await person.click("Remove");
  await page.getByRole("heading", { name: "Node 3", exact: true }).waitFor({ state: "detached" });

  await person.click("Tasks", "link");
  await page.locator("[data-key='scrub/2'] .pill:not(.weak, .bad)").getByText("idle").waitFor();
  await person.click("Pause: repair");
  await person.text("Missing copies stay missing");
  await person.click("Pause");
  await person.click("Resume: repair");
  await person.click("Resume");
  await person.click("Limit: repair");
  await page.getByLabel("MiB per second").fill("25");
  await person.click("Limit");
  await person.text("at most 25.0 MiB/s");
  await person.leave();
}

async function manages_users_pools_and_locks({ desk, admin }) {
  const person = await desk.person(admin);
  const { page } = person;
  const name = `emil${Date.now().toString(36)}`;
  const row = page.getByRole("row", { name });
  const input = (label) => page.getByRole("dialog").locator("label", { hasText: label })
    .locator("input");
  const act = async (action, fields, button = "Save") => {
    await person.click(`Actions for ${name}`);
    await person.click(action, "menuitem");
    for (const [label, value] of Object.entries(fields)) await input(label).fill(value);
    await person.click(button);
    await page.getByRole("dialog").waitFor({ state: "detached" });
  };
  await person.go("/cluster/users");
  await person.click("Add user");
  await page.getByLabel("User name").fill(name);
  await page.getByLabel("First password").fill("a first one 1");
  await person.picture("user-add");
  await person.check_access();
  await page.keyboard.press("Enter");
  await act("Quota", { "Space in GiB": "2" });
  await row.getByText("of 2.00 GiB").waitFor();
  await act("Role and groups", { "Groups, with commas": "100, 200" });
  await row.getByText("100, 200").waitFor();
  await act("New first password", { "First password": "a second one 2" });
  await act("Lock", {}, "Lock");
  await row.getByText("locked").waitFor();
  await person.picture("users");

  await act("Remove", { "To confirm": name }, "Remove");
  await row.waitFor({ state: "detached" });

  await person.click("Pools", "link");
  await person.click("Change: default");
  await page.getByRole("dialog").getByLabel("Copies needed to write").press("ArrowUp");
  await person.picture("pool");
  await person.click("Save");
  await page.getByRole("row", { name: /may fail 2/ }).waitFor();
  dfsctl("pool", "set", "default", "--min-copies", "1");

  const holder = spawn(process.env.ZDFS_DFSCTL, ["lock", "acquire", "/held"], { stdio: "ignore" });
  try {
    await person.click("Locks", "link");
    await person.click("Break: /held");
    await person.text("loses this lock");
    await person.click("Break");
    await person.text("No locks");
  } finally {
    holder.kill();
  }
  await person.leave();
}

async function watches_what_happens({ desk, admin, home, scratch }) {
  const person = await desk.person(admin);
  const { page } = person;
  await person.click("Activity", "link");
  await person.text("live");
  const other = await desk.person(admin);
  await other.go(`/files${home}`);
  await other.row("trip").waitFor();
  await writeFile(join(scratch, "news.txt"), "News\n");
  await other.drop([join(scratch, "news.txt")]);
  await person.text(`${home}/news.txt stored, 5 B`);
  await person.picture("activity");
  await person.check_access();
  await person.click("Nodes");
  await page.getByText("news.txt").waitFor({ state: "detached" });
  await person.click("All");
  await page.getByRole("searchbox", { name: "Filter" }).fill("news.txt");
  await person.text(`${home}/news.txt stored, 5 B`);
  await other.leave();
  await person.leave();
}

export default [sees_how_the_cluster_is, sees_where_a_file_lives, creates_a_node,
  drains_and_removes_a_node, watches_what_happens, ...with_cluster(manages_users_pools_and_locks)];
