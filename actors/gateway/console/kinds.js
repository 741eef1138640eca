// What a file is, as its name tells; enough to choose a picture and a way to show it.

const endings = {
  audio: "aac flac m4a mp3 oga ogg opus wav",
  image: "avif bmp gif ico jpeg jpg png webp",
  text: "c cc conf cpp css csv go h hpp html ini java js json log lua md mjs patch pl py rb rs " +
    "rst service sh sql svg tex toml ts txt xml yaml yml",
  pdf: "pdf",
  video: "m4v mkv mov mp4 ogv webm",
};
const kind_of_ending = new Map(Object.entries(endings).flatMap(([kind, list]) =>
  list.split(" ").map((ending) => [ending, kind])));

export function kind_of(name) {
  const dot = name.lastIndexOf(".");
  return kind_of_ending.get(name.slice(dot + 1).toLowerCase()) ?? "file";
}

// These entries have no content. They work only in a mount.
export const is_special = ({ type }) =>
  ["fifo", "socket", "block-device", "character-device"].includes(type);

// An upload has such a name until its last byte is stored.
export const is_partial = (name) => name.endsWith(".zdfs-part");

export function picture_of(entry) {
  if (is_special(entry)) return "file";
  if (entry.type === "directory") return "folder";
  const kind = kind_of(entry.name);
  return entry.type === "link" ? "link" : kind === "pdf" ? "text" : kind;
}
