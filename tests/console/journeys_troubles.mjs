// Parts of a real cluster die while people work.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";

import { dfsctl, on_cluster, with_cluster } from "./furnish.mjs";

const heads = ["head-1", "head-2", "head-3"];

async function uploads_go_on_when_the_gateway_restarts({ desk, user, home, scratch, api }) {
  const folder = join(scratch, "holiday");
  const film = randomBytes(24 * 2 ** 20);
  await mkdir(folder);
  await writeFile(join(scratch, "holiday.mp4"), film);
  for (let i = 0; i < 299; i += 1) await writeFile(join(folder, `${i}.txt`), `${i}\n`);
  const person = await desk.person(user);
  const { page } = person;
  const offsets = [];
  // The network loses all pieces after the first, until the journey lets them through.
  let is_cut = true;
  await page.route(/zdfs-part/, (route) => {
    offsets.push(Number(route.request().headers()["upload-offset"]));
    return is_cut && offsets.at(-1) > 0 ? route.abort() : route.continue();
  });
  await person.go(`/files${home}`);
  await person.row("trip").waitFor();
  const first_piece = page.waitForResponse((answer) => answer.request().method() === "PATCH");
  await Promise.all([first_piece, person.drop([join(scratch, "holiday.mp4"), folder])]);
  on_cluster("kill", "gateway-1");
  await person.text("waiting for the server");
  await person.picture("upload-waits");
  await person.click("Pause");
  on_cluster("start", "gateway-1");
  is_cut = false;
  await person.click("Resume");
  await page.getByText(/^300 files uploaded/).waitFor({ timeout: 120000 });
  assert.equal(offsets.filter((offset) => offset === 0).length, 1, `offsets: ${offsets}`);
  assert.equal(dfsctl("ls", `${home}/holiday`).trim().split("\n").length, 299);
  const stored = await api("GET", "files", `${home}/holiday.mp4`);
  assert.ok(film.equals(Buffer.from(await stored.arrayBuffer())));
  await person.leave();
}

async function is_told_that_the_cluster_is_away({ desk }) {
  dfsctl("user", "sign-up", "closed");
  heads.forEach((head) => on_cluster("freeze", head));
  let person;
  try {
    person = await desk.person();
    await person.text("The storage is not available");
    const ms = await person.page.evaluate(() => performance.now());
    console.log(`figure: away after ${Math.round(ms)} ms`);
    assert.doesNotMatch(await person.page.locator("body").innerText(), /tcp:|127\.0/);
    await person.picture("away");
    await person.check_access();
  } finally {
    heads.forEach((head) => on_cluster("thaw", head));
  }
  await person.page.getByLabel("User name").waitFor({ timeout: 60000 });
  assert.equal(await person.page.getByRole("button", { name: "Create an account" }).count(), 0);
  dfsctl("user", "sign-up", "open");
  await person.leave();
}

export default with_cluster(uploads_go_on_when_the_gateway_restarts,
  is_told_that_the_cluster_is_away);
