// What a file is, as its name tells; enough to choose a picture and a way to show it.

const endings = {
  audio: "mp3 ogg wav",
  image: "avif bmp gif ico jpeg jpg png webp",
  text: "c cc conf cpp css csv go h hpp html ini java js json log lua md mjs patch pl py rb rs " +
    "rst service sh sql svg tex toml ts txt xml yaml yml",
  video: "mp4 webm",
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

export function picture_of(entry) {
  if (is_special(entry)) return "file";
  if (entry.type === "directory") return "folder";
  return entry.type === "link" ? "link" : kind_of(entry.name);
}
