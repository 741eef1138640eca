// The fields of a pool's dialogs that choose the format of new content.

import { tick_field, with_hint } from "./forms.js";
import { t } from "./text.js";

export const format_fields = ({ compress, frames }) => [
  with_hint(tick_field("compress", t("compress_pool"), compress), t("compress_pool_text")),
  with_hint(tick_field("frames", t("frame_pool"), frames), t("frame_pool_text")),
];

// Only changes, because a cluster with old nodes refuses each "on". Compression needs frames.
export function format_changes(before, { compress, frames }) {
  const change = (was, now) => (Boolean(was) === Boolean(now) ? "" : now ? "on" : "off");
  return { compress: change(before.compress, compress),
    frames: change(before.frames, frames || compress) };
}
