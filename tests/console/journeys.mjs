// Runs the journeys one after the other and says which ended well.
//   node journeys.mjs FOLDER_FOR_PICTURES [NAME]

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { Desk } from "./browser.mjs";
import { furnish, rest_as } from "./furnish.mjs";
import of_administrators from "./journeys_admin.mjs";
import of_the_feed from "./journeys_feed.mjs";
import of_files from "./journeys_files.mjs";
import of_health from "./journeys_health.mjs";
import of_large_folders from "./journeys_large.mjs";
import of_looks from "./journeys_looks.mjs";
import of_sharing from "./journeys_sharing.mjs";
import of_troubles from "./journeys_troubles.mjs";
import of_uploads from "./journeys_uploads.mjs";
import { StandIn } from "./stand_in.mjs";

const [out, wanted = ""] = process.argv.slice(2);
const real = process.env.ZDFS_URL;
const stand_in = real ? null : new StandIn();
const desk = new Desk(out, real ?? (await stand_in.start()));
const scratch = await mkdtemp(join(tmpdir(), "zdfs-console-"));
const world = {
  desk, stand_in, scratch,
  admin: process.env.ZDFS_ADMIN ?? "ada:secret 12",
  user: process.env.ZDFS_USER ?? "ben:secret 12",
  // All that is changed is in there.
  home: `${process.env.ZDFS_HOME ?? ""}/journey-${Date.now().toString(36)}`,
};

let [passed, failed] = [0, 0];
await desk.open();
try {
  world.api = await rest_as(desk.url, world.user);
  await furnish(world);
  for (const journey of [...of_files, ...of_uploads, ...of_sharing, ...of_administrators,
    ...of_health, ...of_looks, ...of_the_feed, ...of_large_folders, ...of_troubles]) {
    const { name, needs } = journey;
    if (needs && !process.env[needs]) continue;
    // Some need troubles that a real server has only now and then.
    const with_troubles = journey.length > 1;
    if (wanted === "troubles" ? !with_troubles : !new RegExp(wanted).test(name)) continue;
    if (real && with_troubles) continue;
    const began = Date.now();
    try {
      await journey(world, stand_in);
      passed += 1;
      console.log(`ok      ${name}  ${((Date.now() - began) / 1000).toFixed(1)} s`);
    } catch (error) {
      failed += 1;
      console.log(`FAILED  ${name}\n${error.stack}`);
      const page = desk.browser.contexts().at(-1)?.pages()[0];
      await page?.screenshot({ path: join(out, `failed-${name}.png`) }).catch(() => {});
    }
    for (const context of desk.browser.contexts()) await context.close();
  }
} finally {
  await desk.close();
  await stand_in?.stop();
  await rm(scratch, { recursive: true });
}
console.log(`${passed} passed, ${failed} failed; pictures in ${out}`);
process.exit(failed > 0 ? 1 : 0);
