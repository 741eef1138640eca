// Line drawings on a grid of 24 by 24, in the colour of the text around them.

import { svg } from "./dom.js";

const paths = {
  activity: "M3 12h4l3-8 4 16 3-8h4",
  alert: "M12 4 2.5 20h19L12 4zm0 6v4m0 3v.01",
  audio: "M9 18V5l11-2v13M9 18a3 3 0 1 1-3-3 3 3 0 0 1 3 3zM20 16a3 3 0 1 1-3-3 3 3 0 0 1 3 3z",
  bucket: "M3 10h18l-3 11H6zM5.5 10a6.5 7 0 0 1 13 0",
  camera: "M3 8h4l2-3h6l2 3h4v11H3zM12 10a3 3 0 1 0 0 6 3 3 0 0 0 0-6z",
  check: "M4 12.5l5 5L20 6.5",
  back: "M15 5l-7 7 7 7",
  chevron: "M9 5l7 7-7 7",
  clock: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zm0 4v5l3.5 2",
  close: "M5 5l14 14M19 5L5 19",
  cluster: "M4 4h16v6H4zM4 14h16v6H4zM8 7v.01M8 17v.01",
  copy: "M8 8h12v12H8zM16 8V4H4v12h4",
  download: "M12 4v11m-5-5 5 5 5-5M4 20h16",
  edit: "M4 20l1-4L16.5 4.5l3 3L8 19l-4 1z",
  file: "M6 3h8l5 5v13H6zM14 3v5h5",
  folder: "M3 6h6l2 2h10v11H3z",
  folder_new: "M3 6h6l2 2h10v11H3zM12 11v5m-2.5-2.5h5",
  home: "M4 11l8-7 8 7v9h-5v-6H9v6H4z",
  image: "M4 5h16v14H4zM4 16l5-5 4 4 3-2 4 4M15 9v.01",
  info: "M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zm0 8v5m0-8v.01",
  key: "M8 11a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9zm3.3 1.2L20 3.5M16.5 7l3 3",
  link: "M10 14a4 4 0 0 0 6 0l3-3a4 4 0 0 0-6-6l-1 1M14 10a4 4 0 0 0-6 0l-3 3a4 4 0 0 0 6 6l1-1",
  lock: "M6 11h12v9H6zM8.5 11V8a3.5 3.5 0 0 1 7 0v3",
  logout: "M14 4H5v16h9M10 12h11m-4-4 4 4-4 4",
  moon: "M20 14.5A8.5 8.5 0 0 1 9.5 4 8.5 8.5 0 1 0 20 14.5z",
  more: "M5 12v.01M12 12v.01M19 12v.01",
  move: "M3 6h6l2 2h10v11H3zM9 13.5h6m-2.5-2.5 2.5 2.5-2.5 2.5",
  pause: "M8 5v14M16 5v14",
  people: "M9 5a3.5 3.5 0 1 0 0 7 3.5 3.5 0 0 0 0-7zM2.5 20a6.5 5 0 0 1 13 0" +
    "M16 5.2a3.5 3.5 0 0 1 0 6.6M18 15.5a6 5 0 0 1 3.5 4.5",
  play: "M7 4l13 8-13 8z",
  plus: "M12 5v14M5 12h14",
  retry: "M20 12a8 8 0 1 1-2.5-5.8M20 3v5h-5",
  search: "M11 4a7 7 0 1 0 0 14 7 7 0 0 0 0-14zm5 12 4.5 4.5",
  sort: "M7 14l5 5 5-5",
  sun: "M12 8a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM12 2v2m0 16v2M2 12h2m16 0h2M5 5l1.5 1.5m11 11L19 19" +
    "M19 5l-1.5 1.5m-11 11L5 19",
  text: "M6 3h8l5 5v13H6zM14 3v5h5M9 12h7M9 16h5",
  trash: "M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13M10 11v5m4-5v5",
  upload: "M12 16V5M7 10l5-5 5 5M4 20h16",
  video: "M4 5h16v14H4zM10 9l5 3-5 3z",
  user: "M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM4 21c0-5 3.5-7 8-7s8 2 8 7",
};

export const icon = (name) => svg("svg", { viewBox: "0 0 24 24", class: `icon icon-${name}`,
  "aria-hidden": "true" }, svg("path", { d: paths[name] }));
