// What the console says, in the language that was chosen. The words are in messages.js.

import { messages } from "./messages.js";

export const languages = { en: "English", zh: "中文" };
const columns = Object.keys(languages);
const key_of_choice = "zdfs-language";

let current = chosen();
export const language = () => current;

function chosen() {
  const kept = localStorage.getItem(key_of_choice);
  if (columns.includes(kept)) return kept;
  return navigator.language.startsWith("zh") ? "zh" : "en";
}

export function choose_language(name) {
  localStorage.setItem(key_of_choice, name);
  current = name;
  document.documentElement.lang = name;
}

// For numbers and dates: British people who read English want their own.
export const locale = () =>
  navigator.languages.find((each) => each.startsWith(current)) ?? current;

export const knows = (key) => key in messages;

// t("deleted", { n: 3 }): the text with its {n}. "one thing|{n} things" has a form for one and one
// for more.
export function t(key, values = {}) {
  const text = messages[key]?.[columns.indexOf(current)] ?? key;
  const forms = text.split("|");
  const form = forms.length === 2 && values.n !== 1 ? forms[1] : forms[0];
  const shown = values.n >= 10000 ? { ...values, n: values.n.toLocaleString(locale()) } : values;
  return form.replace(/\{(\w+)\}/g, (whole, name) => shown[name] ?? whole);
}
