// What a page shows in place of a list.

import { h } from "./dom.js";
import { icon } from "./icons.js";

export const empty = (picture, title, text, action) => h("div", { class: "empty" }, icon(picture),
  title && h("h2", {}, title), text && h("p", {}, text), action);
