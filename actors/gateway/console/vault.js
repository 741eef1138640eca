// The vault: its state, and the two steps that set one up. The second one reads the kit back.

import { address, ask, post, put, remove } from "./api.js";
import { ask_to_destroy, field } from "./dialog.js";
import { h } from "./dom.js";
import { bytes, duration, moment, rate } from "./format.js";
import { area_field, input_field, notice, number_field, page_form, with_hint } from "./forms.js";
import { save_file } from "./save_file.js";
import { t } from "./text.js";
import { toast } from "./toast.js";

const kit_bytes_max = 900 * 1024;
const day_ms = 86_400_000;

// "up to date", or how far the newest point is behind.
export function vault_lag({ role, current, age_ms, point_index, doubt, unreadable_objects }) {
  if (role === "rehearsal") return t("vault_rehearsal");
  if (role === "replaced") return t("vault_replaced");
  if (doubt || unreadable_objects > 0) return t("vault_in_doubt");
  if (point_index === 0) return t("vault_first_copy");
  return current || age_ms === 0 ? t("archive_current") : duration(age_ms);
}

const secret_field = (name, label, more = {}) => input_field(name, label,
  { type: "password", autocomplete: "new-password", required: true, ...more });

// With a `present` vault, it writes a new kit. An empty field then keeps its value.
function set_up(stem, again, present) {
  async function download({ passphrase_again, ...order }) {
    if (order.passphrase !== passphrase_again) throw new Error(t("vault_passphrases_differ"));
    const answer = await ask("POST", address("vault/kit"), { body: order });
    const content = await answer.blob().catch(() => { throw new Error(t("download_broke")); });
    save_file(`${stem}.kit`, content);
    const { risks = [] } = JSON.parse(answer.headers.get("X-ZDFS-Trial") ?? "{}");
    const saved = notice("", t("downloaded_as", { name: `${stem}.kit`,
      size: bytes(content.size) }));
    const list = h("ul", { lang: "en" }, risks.map((risk) => h("li", {}, risk)));
    return risks.length > 0 ? [saved, notice("weak", t("vault_risks"), list)] : saved;
  }
  async function begin({ kit, passphrase, days }) {
    if (kit.size > kit_bytes_max) throw new Error(t("vault_no_kit"));
    await put(address("vault"),
      { kit: await kit.text(), passphrase, keep_ms: (days || 0) * day_ms });
    toast(t("vault_begun"));
    scrollTo(0, 0);  // the card shrinks
    again();
  }
  const needed = { required: true };
  const begin_text = present ? t("vault_use_kit") : t("vault_begin");
  return [
    !isSecureContext && notice("weak", t("keys_plain_http")),
    present && h("p", {}, t("vault_renew_text")),
    page_form(t("vault_download_kit"), [h("h3", {}, t("vault_first")),
      input_field("address", t("vault_address"),
        { ...needed, placeholder: "s3://BUCKET/PREFIX", value: present?.address ?? "" }),
      input_field("endpoint", t("vault_endpoint"),
        { ...needed, placeholder: "https://HOST", value: present?.endpoint ?? "" }),
      input_field("access_key", t("vault_access_key"), needed),
      secret_field("secret_key", t("vault_secret_key")),
      h("details", {}, h("summary", {}, t("vault_more")), input_field("region", t("vault_region")),
        input_field("proxy", t("vault_proxy"), { placeholder: "http://HOST:PORT" }),
        area_field("authorities", t("vault_authorities"), "", 4)),
      with_hint(secret_field("passphrase", t("vault_passphrase"), { minlength: 8 }),
        t("vault_passphrase_text")),
      secret_field("passphrase_again", t("vault_passphrase_again"))],
    [{ text: t("vault_download_kit"), look: "primary", send: download }]),
    page_form(begin_text, [h("h3", {}, t("vault_second")),
      field(t("vault_kit"), h("input", { type: "file", name: "kit", required: true })),
      secret_field("passphrase", t("vault_kit_passphrase")),
      number_field("days", t("vault_days"),
        { min: 1, max: 36_500, ...(present ? {} : { ...needed, value: 30 }) })],
    [{ text: begin_text, send: begin }]),
  ];
}

function state_of(vault, again) {
  const tile = (title, value, text) => h("div", { class: "tile" }, h("span", {}, title),
    h("b", {}, value), h("small", {}, text));
  async function stop() {
    const stopped = await ask_to_destroy({ name: vault.address, title: t("vault_remove"),
      text: t("vault_remove_text"), button: t("vault_remove"),
      send: () => remove(address("vault")) });
    if (stopped) again();
  }
  async function resume() {
    const resumed = await ask_to_destroy({ name: vault.address, title: t("vault_resume"),
      text: t("vault_resume_text"), button: t("vault_resume"),
      send: () => post(address("vault/resume")) });
    if (resumed) again();
  }
  const rehearsal = vault.rehearsal_failure ? t("vault_test_failed") : t("vault_test_passed");
  return [
    h("p", {}, h("code", {}, vault.address), " ", vault.endpoint),
    vault.trouble && notice("bad", vault.trouble),
    vault.away_objects > 0 && notice("", t("vault_away", { size: bytes(vault.away_bytes) })),
    vault.lost_objects > 0 && notice("bad", t("vault_lost", { n: vault.lost_objects })),
    vault.lost_points > 0 && notice("weak", t("vault_lost_points", { n: vault.lost_points })),
    h("section", { class: "tiles" },
      tile(t("vault_age"), vault_lag(vault), vault.point_index ? moment(vault.point_ms) : ""),
      tile(t("vault_backlog"), bytes(vault.backlog_bytes), rate(vault.bytes_per_second)),
      vault.rehearsed_ms ? tile(t("vault_test"), rehearsal, moment(vault.rehearsed_ms))
        : tile(t("vault_test"), t("vault_test_never"), ""),
      tile(t("vault_size"), bytes(vault.bytes),
        t("vault_keeps", { time: duration(vault.keep_ms) }))),
    h("div", { class: "choices" },
      h("button", { type: "button", onclick: again }, t("vault_refresh")),
      vault.role === "replaced" &&
        h("button", { type: "button", onclick: resume }, t("vault_resume")),
      vault.role !== "rehearsal" &&
        h("button", { type: "button", onclick: stop }, t("vault_remove"))),
  ];
}

// `stem` begins the name of the kit's file. `again` draws the page anew.
export function vault_card(vault, stem, again) {
  const has_vault = Boolean(vault?.role);
  const is_good = vault?.role === "writer" && vault.point_index > 0 &&
    vault.age_ms <= vault.patience_ms && !vault.doubt && !vault.unreadable_objects;
  const do_without = () => remove(address("vault", "", { confirmed: true })).then(again);
  return h("section", { class: "card" },
    h("header", {}, h("h2", {}, t("vault")),
      h("span", { class: is_good ? "pill good" : "pill weak" },
        has_vault ? vault_lag(vault) : t("vault_none"))),
    h("p", {}, t("vault_text")),
    vault?.doubt && notice("bad", vault.doubt),
    !has_vault && vault?.doubt &&
      page_form(t("vault_needless"), [], [{ text: t("vault_needless"), send: do_without }]),
    has_vault && state_of(vault, again),
    (!has_vault || vault.role === "writer") &&
      h("details", {}, h("summary", {}, has_vault ? t("vault_renew") : t("vault_set_up")),
        h("div", { class: "rows" }, set_up(stem, again, has_vault ? vault : null))));
}
