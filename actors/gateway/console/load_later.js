// Loads the parts of later.js when somebody first wants one.

import { t } from "./text.js";
import { toast } from "./toast.js";

let loading = null;

// Null after a failure. A browser tries a script only once for each load of the page.
export async function later_parts() {
  loading ??= import("./later.js");
  try {
    return (await loading).parts;
  } catch {
    toast(t("no_connection"), { bad: true,
      action: { text: t("try_again"), run: () => location.reload() } });
    return null;
  }
}

export const later_page = (name) => (main, given) => {
  later_parts().then((parts) => given.signal.aborted || parts?.[name](main, given));
};
