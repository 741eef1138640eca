// Uploads that meet trouble on the way.

import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { createReadStream } from "node:fs";
import { mkdir, truncate, utimes, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";

import { with_cluster } from "./furnish.mjs";

const sum_of = async (path) => {
  const hash = createHash("sha256");
  await pipeline(createReadStream(path), hash);
  return hash.digest("hex");
};

// With ZDFS_BIG_MIB=1024 the file is as large as one may wish.
async function uploads_a_large_file_and_gets_it_back({ desk, user, home, scratch }) {
  const person = await desk.person(user);
  const { page } = person;
  const film = join(scratch, "film.bin");
  await writeFile(film, Buffer.from(Array.from({ length: 65536 }, (_, i) => (i * 31) & 255)));
  await truncate(film, Number(process.env.ZDFS_BIG_MIB ?? 64) * 2 ** 20);
  await person.go(`/files${home}`);
  await person.row("trip").waitFor();
  await person.drop([film]);
  await page.getByText("1 file uploaded").waitFor({ timeout: 600000 });
  await person.text(/\d cop(y|ies)/);
  await person.row("film.bin").click();
  const saved = await person.downloaded(() => person.click("Download"));
  assert.equal(await sum_of(saved), await sum_of(film));
  await person.leave();
}

async function keeps_both_files_of_one_name_and_their_times({ desk, user, home, scratch, api }) {
  const twins = ["left", "right"].map((side) => join(scratch, side, "twin.txt"));
  for (const twin of twins) {
    await mkdir(dirname(twin));
    await writeFile(twin, twin);
    await utimes(twin, 1e9, 1e9);
  }
  const person = await desk.person(user);
  await person.go(`/files${home}/trip/deeper`);
  await person.row("map.txt").waitFor();
  const choosing = person.page.waitForEvent("filechooser");
  await person.click("Upload");
  await person.click("Files…", "menuitem");
  await (await choosing).setFiles(twins);
  await person.text("The second is now “twin (2).txt”");
  await person.text("2 files uploaded");
  for (const [i, name] of ["twin.txt", "twin (2).txt"].entries()) {
    const answer = await api("GET", "files", `${home}/trip/deeper/${name}`);
    assert.equal(await answer.text(), twins[i]);
    assert.equal(answer.headers.get("x-oc-mtime"), "1000000000");
  }
  await person.leave();
}

async function pauses_and_retries({ desk, user, scratch }, stand_in) {
  const person = await desk.person(user);
  const { page } = person;
  const files = [];
  for (let i = 0; i < 6; i += 1) {
    files.push(join(scratch, `letter ${i}.txt`));
    await writeFile(files.at(-1), "Dear all\n");
  }
  // One is better a second later, one is refused for good.
  stand_in.troubles = [[503, "busy", "too much at once"], [507, "no space", "all nodes are full"]];
  await person.go("/files/project");
  await person.row("main.c").waitFor();
  const panel = page.getByRole("region", { name: "Uploads" });
  await person.drop(files);
  await panel.getByText("all nodes are full").waitFor();
  await panel.getByText("5 of 6 files uploaded").waitFor();
  await person.picture("upload-failed");
  await person.check_access();
  await panel.getByRole("button", { name: "Retry" }).click();
  await panel.getByText(/^6 files uploaded/).waitFor();

  stand_in.troubles = Array(1000).fill([503, "busy", "too much at once"]);
  await person.drop(files);
  await person.click("Keep both");
  await panel.getByRole("button", { name: "Pause" }).click();
  await panel.getByText("paused").waitFor();
  await person.picture("upload-paused");
  stand_in.troubles = [];
  await panel.getByRole("button", { name: "Resume" }).click();
  await panel.getByText(/^12 files uploaded/).waitFor();
  await person.row("letter 5 (2).txt").waitFor();
  await person.leave();
}

// One proxy answers 413 to a body over 1 MiB, the other cuts the connection.
async function uploads_through_proxies_that_refuse_large_bodies({ desk, user, home, scratch,
  api }) {
  for (const [i, url] of process.env.ZDFS_NARROW_URLS.split(" ").entries()) {
    const files = new Map([[`narrow ${i} whole.bin`, randomBytes(1.5 * 2 ** 20)],
      [`narrow ${i} pieces.bin`, randomBytes(5 * 2 ** 20 + 1)]]);
    for (const [name, content] of files) await writeFile(join(scratch, name), content);
    const person = await desk.person(user, { url });
    await person.page.goto(`${url}/#/files${home}`);
    await person.row("trip").waitFor();
    await person.drop([...files.keys()].map((name) => join(scratch, name)));
    await person.page.getByText(/^2 files uploaded/).waitFor({ timeout: 120000 });
    for (const [name, content] of files) {
      const stored = await api("GET", "files", `${home}/${name}`);
      assert.ok(content.equals(Buffer.from(await stored.arrayBuffer())), name);
      await api("DELETE", "files", `${home}/${name}`);
    }
    await person.leave();
  }
}
uploads_through_proxies_that_refuse_large_bodies.needs = "ZDFS_NARROW_URLS";

export default [uploads_a_large_file_and_gets_it_back, pauses_and_retries,
  uploads_through_proxies_that_refuse_large_bodies,
  ...with_cluster(keeps_both_files_of_one_name_and_their_times)];
