// What the first page does not need. The gateway joins it into a second script.

import { buckets_page } from "./bucket_page.js";
import { cluster_page } from "./cluster.js";
import { set_up_folder } from "./folder_storage.js";
import { keys_page } from "./keys.js";
import { snapshots_page } from "./snapshots.js";

export const parts = { buckets_page, cluster_page, keys_page, snapshots_page, set_up_folder };
