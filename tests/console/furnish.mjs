// What journeys find in their folder: put there by the REST interface alone.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";

import { picture } from "./stand_in_examples.mjs";

export const shopping_list = (last) =>
  [...Array.from({ length: 30 }, (_, i) => `thing ${i}`), last, ""].join("\n");

// All that an address would take for its own, and markup.
export const odd_name = "50% #1? & \"two\" + <b>three 四.txt";
const encoded = (path) => path.split("/").map(encodeURIComponent).join("/");

// Logs in as "NAME:PASSWORD". Returns a function (method, kind, path, body) that gives the answer.
export async function rest_as(url, person) {
  const [user, password] = person.split(":");
  const entered = await fetch(`${url}/api/v1/session`, { method: "POST",
    headers: { "Content-Type": "application/json" }, body: JSON.stringify({ user, password }) });
  assert.equal(entered.status, 200, "log-in");
  const cookie = entered.headers.get("set-cookie").split(";")[0];
  const { csrf } = await entered.json();
  return async (method, kind, path, body) => {
    const query = ["files", "mkdir"].includes(kind) ? "?parents=1" : "";
    const answer = await fetch(`${url}/api/v1/${kind}${encoded(path)}${query}`, { method, body,
      headers: { Cookie: cookie, "X-CSRF": csrf, Connection: "close" } });
    assert.ok(answer.ok, `${method} ${kind} ${path}: ${answer.status}`);
    return answer;
  };
}

// Marks journeys that only a real cluster can serve.
export const with_cluster = (...journeys) =>
  journeys.map((journey) => Object.assign(journey, { needs: "ZDFS_DFSCTL" }));

export const dfsctl = (...words) =>
  execFileSync(process.env.ZDFS_DFSCTL, words, { encoding: "utf8", stdio: "pipe" });

// Runs a command of local_cluster.sh, such as ("kill", "gateway-1").
export const on_cluster = (command, name) => execFileSync(
  fileURLToPath(new URL("../../deploy/local_cluster.sh", import.meta.url)),
  [command, name, "--dir", process.env.ZDFS_CLUSTER], { stdio: "ignore" });

export const names_in_zip = (path) => execFileSync("unzip", ["-Z1", path],
  { encoding: "utf8", env: { ...process.env, LC_ALL: "C.UTF-8" } }).trim().split("\n");

export async function furnish({ api, home }) {
  const put = (path, body) => api("PUT", "files", home + path, body);
  for (let i = 0; i < 10; i += 1) await put(`/trip/day ${i}.txt`, `Day ${i}\n`);
  await put("/trip/deeper/map.txt", "Here\n");
  await put("/film.mkv", Buffer.alloc(40 * 2 ** 20, "film"));
  await put("/list.txt", shopping_list("bread"));
  await put(`/${odd_name}`, "Odd\n");
  await put("/evening.png", picture());
}
