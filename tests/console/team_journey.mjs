// The pages of a user who owns a bucket and a folder. tests/system/self_service.py runs it.
//   node team_journey.mjs FOLDER_FOR_PICTURES CONSOLE SCRATCH NAME:FIRST_PASSWORD GROUP

import assert from "node:assert/strict";

import { Desk } from "./browser.mjs";
import { goes_around } from "./journeys_looks.mjs";
import { press } from "./looking.mjs";
import { gets_a_working_s3_client, keeps_and_shares_a_folder, logs_in_for_the_first_time,
  removes_a_bucket, runs_a_bucket } from "./team_steps.mjs";

const [out, url, scratch, credentials, group] = process.argv.slice(2);
const desk = new Desk(out, url);

await desk.open();
try {
  const person = await logs_in_for_the_first_time(desk, credentials);
  const { request } = person.page;
  const { csrf, home, user } = await (await request.get(`${url}/api/v1/session`)).json();
  const api = async (method, path, data) => {
    const answer = await request.fetch(`${url}/api/v1/${path}`,
      { method, data, headers: { "X-CSRF": csrf } });
    assert.ok(answer.ok(), `${method} ${path}: ${await answer.text()}`);
    return answer.text();
  };
  await gets_a_working_s3_client(person, { group, scratch });
  await runs_a_bucket(person, api);
  await keeps_and_shares_a_folder(person, api, { home, group, user });
  await press(person, "中文");
  await person.page.setViewportSize({ width: 375, height: 720 });
  await goes_around(person, "team-chinese", { keys: "/keys", snapshots: `/snapshots${home}`,
    buckets: "/buckets", ...Object.fromEntries(["settings", "objects", "access", "lifecycle"]
      .map((tab) => [tab, `/buckets/reports/${tab}`])) });
  await press(person, "English");
  await removes_a_bucket(person);
  await person.leave();
} catch (error) {
  await desk.browser.contexts().at(-1)?.pages()[0]?.screenshot({ path: `${out}/failed-team.png` });
  throw error;
} finally {
  await desk.close();
}
