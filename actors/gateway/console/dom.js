// Elements, made and renewed. Text always goes in as text, so the name of a file is never markup.

const live = new WeakSet(); // elements with listeners: what they do belongs to how they look

// h("button", { class: "plain", onclick: f }, "Save"). Attributes that are false or missing are
// left out; children may be strings, numbers, nodes, lists of them, or nothing.
export function h(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (value === undefined || value === null || value === false) continue;
    if (name.startsWith("on")) {
      element.addEventListener(name.slice(2), value);
      live.add(element);
    } else {
      element.setAttribute(name, value === true ? "" : value);
    }
  }
  element.append(...flat(children));
  return element;
}

// The same for drawings.
export function svg(tag, attributes, ...children) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...flat(children));
  return element;
}

function flat(children) {
  return children.flat(Infinity).filter((child) => child !== null && child !== undefined &&
    child !== false && child !== "");
}

// Makes `old` look like `fresh` and touches only what differs: focus and scrolling stay. What looks
// the same keeps its listeners, so an element whose listener knows something (which node, which
// path) shows it in an attribute, such as data-key.
export function renew(old, fresh) {
  if (old.isEqualNode(fresh)) return;
  const same_kind = old.nodeName === fresh.nodeName && old.nodeType === Node.ELEMENT_NODE &&
    old.getAttribute("data-key") === fresh.getAttribute("data-key");
  if (!same_kind || live.has(old) || live.has(fresh)) {
    old.replaceWith(fresh);
    return;
  }
  if (old.nodeName === "DETAILS") fresh.open = old.open; // the person has chosen that
  for (const { name } of [...old.attributes]) {
    if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) {
    if (old.getAttribute(name) !== value) old.setAttribute(name, value);
  }
  renew_children(old, [...fresh.childNodes]);
}

function renew_children(parent, fresh) {
  const old = [...parent.childNodes];
  fresh.forEach((child, i) => (old[i] ? renew(old[i], child) : parent.append(child)));
  old.slice(fresh.length).forEach((child) => child.remove());
}

// The same for all that is in `parent`.
export function fill(parent, ...children) {
  const fresh = document.createElement("div");
  fresh.append(...flat(children));
  renew_children(parent, [...fresh.childNodes]);
}

// Calls `task` at once and then again `pause_ms` after it ended, until `signal` says stop. Nothing
// is asked while nobody looks.
export async function repeat(task, pause_ms, signal) {
  while (!signal.aborted) {
    if (!document.hidden) await task();
    await pause(pause_ms, signal);
  }
}

export function pause(ms, signal) {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, ms);
    signal?.addEventListener("abort", () => { clearTimeout(timer); resolve(); }, { once: true });
  });
}
