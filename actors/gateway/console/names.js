// The cluster numbers its states; these are their names, and the colours that go with them.

import { h } from "./dom.js";
import { knows, t } from "./text.js";

const names = {
  node: ["", "up", "down"],
  standing: ["", "in", "draining", "out"],
  role: ["unknown", "leader", "follower", "learner", "candidate"],
  task: ["", "running", "paused", "waiting", "done", "failed"],
  mode: ["", "shared", "exclusive"],
  lock: ["", "granted", "waiting", "ended"],
  person: ["", "user", "admin"],
};
const looks = {
  good: "ok up leader follower running done granted drained in_use answering",
  weak: "degraded draining paused waiting learner candidate unknown locked full maintained slow",
  bad: "unavailable down out failed disk_failed silent hanging lost unreadable",
};
const look_of = new Map(Object.entries(looks).flatMap(([look, states]) =>
  states.split(" ").map((state) => [state, look])));

export const name_in = (kind, value) => (typeof value === "number" ? names[kind][value] : value);

export const pill = (state) => h("span", { class: `pill ${look_of.get(state) ?? ""}` },
  knows(`is_${state}`) ? t(`is_${state}`) : state);
