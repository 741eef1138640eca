// The same pages in the dark, on a telephone and in Chinese.

import assert from "node:assert/strict";

import { with_cluster } from "./furnish.mjs";

export async function goes_around(person, name, pages) {
  for (const [page, hash] of Object.entries(pages)) {
    await person.go(hash);
    await person.page
      .locator(".files, .tiles, .cards, .events ol, table.plain, main .empty, .view .rows")
      .first().waitFor();
    await person.picture(`${name}-${page}`);
    await person.check_access();
    const { scroll, width } = await person.page.evaluate(() => ({
      scroll: document.documentElement.scrollWidth, width: innerWidth }));
    assert.ok(scroll <= width, `${name}-${page} is ${scroll} wide on a screen of ${width}`);
  }
}

async function is_good_in_the_dark({ desk, admin }) {
  const person = await desk.person(admin, { colorScheme: "dark" });
  await goes_around(person, "dark", { files: "/files", cluster: "/cluster",
    nodes: "/cluster/nodes" });
  await person.leave();
}

async function is_good_on_a_telephone({ desk, admin }) {
  const person = await desk.person(admin, { viewport: { width: 375, height: 720 },
    hasTouch: true });
  await goes_around(person, "phone", { files: "/files", cluster: "/cluster",
    nodes: "/cluster/nodes", activity: "/activity" });
  await person.leave();
}

async function speaks_chinese({ desk, admin }) {
  const person = await desk.person(admin);
  await person.click("中文");
  await person.page.getByRole("button", { name: "新建文件夹" }).waitFor();
  await goes_around(person, "chinese", { files: "/files", cluster: "/cluster" });
  await person.click("English");
  await person.page.getByRole("heading", { name: "Heads" }).waitFor();
  await person.leave();
}

async function asks_nobody_who_they_are_without_users({ desk }, stand_in) {
  stand_in.guest = { user: "", uid: 0, admin: true, insecure: true, csrf: "" };
  const person = await desk.person();
  await person.row("films").click();
  await person.text("1 selected");
  await person.picture("insecure");
  assert.equal(await person.page.getByRole("button", { name: "Share" }).count(), 0);
  await person.click("Cluster", "link");
  await person.page.locator(".tiles").waitFor();
  assert.equal(await person.page.getByRole("link", { name: "Users" }).count(), 0);
  stand_in.guest = undefined;
  await person.leave();
}

async function has_more_pages_in_the_dark_on_a_telephone_in_chinese({ desk, admin }) {
  const person = await desk.person(admin, { viewport: { width: 375, height: 720 },
    colorScheme: "dark" });
  await person.click("中文");
  await goes_around(person, "all", { trash: "/trash", links: "/links", shared: "/shared",
    users: "/cluster/users" });
  await person.go("/files");
  await person.row("home").focus();
  await person.page.keyboard.press("Space");
  await person.page.getByRole("button", { name: "共享" }).press("Enter");
  await person.page.getByLabel("密码（可选）").waitFor();
  await person.picture("all-share");
  await person.check_access();
  await person.leave();
}

export default [is_good_in_the_dark, is_good_on_a_telephone, speaks_chinese,
  asks_nobody_who_they_are_without_users,
  ...with_cluster(has_more_pages_in_the_dark_on_a_telephone_in_chinese)];
