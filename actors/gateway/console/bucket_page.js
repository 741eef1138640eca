// One's own buckets, and the tabs of one bucket: #/buckets/NAME/TAB/PREFIX

import { address, get, put } from "./api.js";
import { access_view } from "./bucket_access.js";
import { bucket_address } from "./bucket_documents.js";
import { lifecycle_view } from "./bucket_lifecycle.js";
import { cors_view, events_view } from "./bucket_rules.js";
import { settings_view } from "./bucket_settings.js";
import { objects_view } from "./bucket_versions.js";
import { buckets_list } from "./buckets.js";
import { ask_for } from "./dialog.js";
import { h } from "./dom.js";
import { empty } from "./empty.js";
import { input_field, tick_field, with_hint } from "./forms.js";
import { icon } from "./icons.js";
import { go, link_to } from "./router.js";
import { t } from "./text.js";
import { show_view, still, tab_bar } from "./views.js";

// A tab is `async (bucket, signal, again) => elements`.
const tabs = { settings: settings_view, objects: objects_view, access: access_view,
  lifecycle: lifecycle_view, cors: cors_view, events: events_view };

export function buckets_page(main, { place, session, signal }) {
  const [, name, wanted, ...folders] = place.path.split("/");
  document.title = `${name || t("buckets")} · ZDFS`;
  if (!name) {
    main.append(h("div", { class: "top" }, h("h1", {}, t("buckets"))));
    show_view(main, "buckets", still((...given) => own_buckets_view(session, ...given)), signal);
    return;
  }
  const tab = Object.hasOwn(tabs, wanted) ? wanted : "settings";
  main.append(h("div", { class: "top titled" }, h("h1", {}, name),
    h("a", { class: "inline", href: link_to("buckets") }, t("all_buckets"))),
  tab_bar(t("bucket"), Object.keys(tabs).map((key) => ({ text: t(`bucket_${key}`),
    href: link_to("buckets", `/${name}/${key}`), current: key === tab }))));
  show_view(main, `bucket-${tab}`, still(async (_, again) => {
    const details = await get(bucket_address(name), signal);
    return tabs[tab]({ ...details, name, folders, session }, signal, again);
  }), signal);
}

async function own_buckets_view(session, signal, again) {
  const list = await buckets_list(!session.admin, signal, again);
  return [
    h("div", { class: "tools" },
      h("button", { class: "primary", onclick: create_bucket }, icon("plus"), t("create_bucket")),
      !session.insecure && h("a", { class: "button", href: link_to("keys") }, icon("key"),
        t("own_keys"))),
    list ?? empty("bucket", t("no_buckets"), t("no_own_buckets_text")),
  ];
}

async function create_bucket() {
  const made = await ask_for({ title: t("create_bucket"), button: t("make"), fields: [
    with_hint(input_field("name", t("name"), { required: true, autocapitalize: "none" }),
      t("bucket_name_text")),
    with_hint(tick_field("versioning", t("keep_versions")), t("versioning_text")),
    with_hint(tick_field("object_lock", t("object_lock")), t("object_lock_text"))],
  send: async ({ name, versioning, object_lock }) => {
    if (!/^[a-z0-9][a-z0-9.-]*$/.test(name)) throw new Error(t("bucket_name_text"));
    await put(address("buckets", `/${name}`),
      { versioning: Boolean(versioning), object_lock: Boolean(object_lock) });
    return name;
  } });
  if (made) go("buckets", `/${made}`);
}
