// Names in a tree: "/" is the root, and no other path ends with a slash. What is not UTF-8 comes,
// and goes, as text that begins with a mark: "bytes:caf%E9", "bytes:/menus/caf%E9".

export const mark = "bytes:";
export const is_marked = (text) => text.startsWith(mark);
const unmarked = (text) =>
  (is_marked(text) ? text.slice(mark.length) : text.replaceAll("%", "%25"));
const below = (folder, name) => (folder === "/" ? `/${name}` : `${folder}/${name}`);

export const join = (folder, name) => (is_marked(folder) || is_marked(name)
  ? mark + below(unmarked(folder), unmarked(name)) : below(folder, name));
export const name_of = (path) => path.slice(path.lastIndexOf("/") + 1);
// The same as a listing has it, so that join() takes it.
export const entry_name = (path) => (is_marked(path) ? mark : "") + name_of(path);
export function folder_of(path) {
  const folder = path.slice(0, path.lastIndexOf("/"));
  return folder === "" || folder === mark ? "/" : folder;
}
export const is_within = (path, folder) =>
  folder === "/" || path === folder || unmarked(path).startsWith(`${unmarked(folder)}/`);

// For an address: each name by itself, so that "?" and "#" in names stay names.
export const encoded = (path) => path.split("/").map(encodeURIComponent).join("/");

// [{name, path}] from the root down to `path`.
export function steps(path) {
  const [first, ...rest] = path.split("/");
  const names = rest.filter(Boolean).map((name) => first + name);
  const all = [{ name: "", path: "/" }];
  for (const name of names) all.push({ name, path: join(all.at(-1).path, name) });
  return all;
}

// Gives each path that is there twice a free name. Returns the new paths.
export function make_unique(items) {
  const taken = new Set(items.map(({ path }) => path));
  const seen = new Set();
  const renamed = [];
  for (const item of items) {
    if (seen.has(item.path) && !item.folder) {
      const above = item.path.slice(0, item.path.lastIndexOf("/") + 1);
      item.path = above + free_name(name_of(item.path), { has: (name) => taken.has(above + name) });
      taken.add(item.path);
      renamed.push(item.path);
    }
    seen.add(item.path);
  }
  return renamed;
}

// "notes.txt" → "notes (2).txt", or the first such name that `taken` does not have.
export function free_name(name, taken) {
  const dot = name.lastIndexOf(".");
  const [stem, ending] = dot > 0 ? [name.slice(0, dot), name.slice(dot)] : [name, ""];
  let count = 2;
  while (taken.has(`${stem} (${count})${ending}`)) count += 1;
  return `${stem} (${count})${ending}`;
}
