// The XML of S3 as plain objects: {name, text, children}. A node has either text or children.

// node("Rule", [node("ID", "a"), false]) leaves out what is false or empty.
export const node = (name, content) => (Array.isArray(content)
  ? { name, text: "", children: content.flat().filter(Boolean) }
  : { name, text: String(content), children: [] });

export const children_of = (parent, name) => parent?.children.filter((each) => each.name === name);
export const texts_of = (parent, name) => children_of(parent, name).map(({ text }) => text);
// text_at(rule, "Filter", "Prefix"); empty if it is missing.
export const text_at = (parent, ...names) =>
  names.reduce((at, name) => children_of(at, name)?.[0], parent)?.text ?? "";

export function read_xml(text) {
  const tree_of = (element) => node(element.localName,
    element.children.length > 0 ? [...element.children].map(tree_of) : element.textContent);
  return tree_of(new DOMParser().parseFromString(text, "application/xml").documentElement);
}

export function xml_of({ name, text, children }, indent = "") {
  const inside = children.length === 0
    ? text.replace(/[<>&\p{Cc}]/gu, (letter) => `&#${letter.codePointAt(0)};`)
    : `\n${children.map((child) => xml_of(child, `${indent}  `)).join("")}${indent}`;
  return `${indent}<${name}>${inside}</${name}>\n`;
}

// Equal for nodes that differ only in the order of their fields, or in an empty prefix.
export const meaning_of = ({ name, text, children }) => JSON.stringify([name, text,
  children.filter((child) => child.name !== "Prefix" || child.text).map(meaning_of).sort()]);
