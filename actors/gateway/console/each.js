// Many requests of one kind.

import { h } from "./dom.js";
import { t } from "./text.js";
import { show_note, toast } from "./toast.js";

const at_once = 4;
const progress_ms = 400;

// A few at a time; what the cluster refuses is told at the end, and the rest is done.
export async function each(items, task) {
  const left = [...items];
  const done = [];
  const refusals = [];
  const work = async () => {
    while (left.length > 0) {
      const item = left.shift();
      try {
        done.push({ item, answer: await task(item) });
      } catch (refusal) {
        refusals.push(refusal);
      }
    }
  };
  const note = h("div", { class: "toast" });
  const showing = setInterval(() => {
    note.textContent = t("working", { done: done.length, n: items.length });
    if (!note.isConnected) show_note(note);
  }, progress_ms);
  await Promise.all(Array.from({ length: at_once }, work));
  clearInterval(showing);
  note.remove();
  if (refusals.length > 0) {
    const others = refusals.length > 1 ? ` ${t("and_others", { n: refusals.length - 1 })}` : "";
    toast(refusals[0].message + others, { bad: true });
  }
  return done;
}
