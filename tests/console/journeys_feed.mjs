// The feed in the browser beside that of dfsctl, while another head takes over.

import assert from "node:assert/strict";

import { dfsctl, with_cluster } from "./furnish.mjs";

async function hears_the_same_as_dfsctl({ desk, admin, home }) {
  const person = await desk.person(admin);
  const { page } = person;
  dfsctl("mkdir", `${home}/heard-first`);
  await person.click("Activity", "link");
  await person.text(`${home}/heard-first created`);
  const heard = () => page.locator(".events small").allInnerTexts();
  const [, since] = (await heard()).find((text) => text.startsWith("directory-made")).split(" #");

  for (let i = 0; i < 20; i += 1) {
    dfsctl("mkdir", `${home}/heard-${i}`);
    if (i === 10) dfsctl("head", "transfer");
  }
  await person.text(`${home}/heard-19 created`);
  const told = dfsctl("--json", "events", "--since", since, "--no-follow").trim().split("\n")
    .map((line) => JSON.parse(line)).filter(({ index }) => index > 0)
    .map(({ topic, index }) => `${topic} #${index}`);
  await page.getByText(told.at(-1), { exact: true }).first().waitFor();
  const ours = (await heard()).reverse().filter((text) => Number(text.split("#")[1]) > since);
  assert.ok(told.some((text) => text.startsWith("leader")), "another head leads");
  assert.deepEqual(ours.slice(0, told.length), told);
  await person.picture("feed");
  await person.leave();
}

export default with_cluster(hears_the_same_as_dfsctl);
