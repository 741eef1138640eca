// A browser with somebody in front of it: logs in, drops files, takes pictures, finds what hinders.

import assert from "node:assert/strict";
import { readFileSync, readdirSync, statSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative } from "node:path";

// Refusals of the server. In Firefox: the icon of a bare film, and the style `body {}` that
// Playwright adds for a picture.
const no_fault = /Failed to load resource|favicon\.ico|sha256-YjaKGiklmzC6wjXA513HAMmzus8VE61XCOT/;

export class Desk {
  // `out` has node_modules and gets the pictures. A step that takes over `wait_ms` fails.
  constructor(out, url, wait_ms = 60000) {
    const require = createRequire(join(out, "package.json"));
    this.is_firefox = process.env.ZDFS_BROWSER === "firefox";
    this.playwright = require(this.is_firefox ? "playwright-for-firefox" : "playwright-core");
    this.axe = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");
    Object.assign(this, { out, url, wait_ms });
  }

  async open() {
    const { chromium, firefox } = this.playwright;
    this.browser = await (this.is_firefox
      ? firefox.launch({ channel: "moz-firefox", executablePath: "/usr/bin/firefox-esr" })
      : chromium.launch({ executablePath: "/usr/bin/chromium-headless-shell",
        args: process.getuid() === 0 ? ["--no-sandbox"] : [] }));
  }

  close() {
    return this.browser.close();
  }

  // A person of their own, with cookies of their own. What goes wrong in the page is kept.
  async person(name, { url = this.url, ...options } = {}) {
    const context = await this.browser.newContext({ viewport: { width: 1200, height: 800 },
      locale: "en-GB", acceptDownloads: true, ignoreHTTPSErrors: true, ...options });
    context.setDefaultTimeout(this.wait_ms);
    if (this.is_firefox && options.colorScheme) {
      await context.addInitScript((theme) => window.origin === "null" || // sandboxed, or blank
        localStorage.setItem("zdfs-theme", theme), options.colorScheme);
    }
    const page = await context.newPage();
    const person = new Person(this, page);
    const note = (text) => no_fault.test(text) || person.faults.push(text);
    page.on("pageerror", (error) => note(error.stack));
    page.on("console", (message) => message.type() === "error" && note(message.text()));
    await page.goto(url);
    if (name) await person.log_in(...name.split(":"));
    return person;
  }
}

class Person {
  faults = [];

  constructor(desk, page) {
    this.desk = desk;
    this.page = page;
  }

  async log_in(user, password) {
    await this.page.getByLabel("User name").fill(user);
    await this.page.getByLabel("Password", { exact: true }).fill(password);
    await this.page.getByRole("button", { name: "Log in" }).click();
    await this.page.getByRole("grid").or(this.page.locator(".listing .empty")).waitFor();
  }

  go(hash) {
    return this.page.goto(`${this.desk.url}/#${hash}`);
  }

  row(name) {
    return this.page.locator("tbody tr").filter({ has: this.page.getByRole("link", { name,
      exact: true }) });
  }

  click(name, role = "button") {
    return this.page.getByRole(role, { name, exact: true }).click();
  }

  text(text) {
    return this.page.getByText(text).first().waitFor();
  }

  // By the browser's own way, so that folders are folders.
  async drop(paths) {
    if (this.desk.is_firefox) return this.#drop_in_firefox(paths);
    const client = await this.page.context().newCDPSession(this.page);
    const data = { items: [], files: paths, dragOperationsMask: 1 };
    // It stands for a row that a reload takes from under the pointer.
    const row = await this.page.evaluateHandle(() => {
      const cover = document.body.appendChild(document.createElement("div"));
      Object.assign(cover.style, { position: "fixed", inset: "0" });
      return cover;
    });
    for (const type of ["dragEnter", "dragOver", "drop"]) {
      if (type === "drop") await row.evaluate((cover) => cover.remove());
      await client.send("Input.dispatchDragEvent", { type, x: 600, y: 500, data });
    }
    return client.detach();
  }

  // No test can drag into Firefox. An input takes the files, and the page gets them as an event.
  async #drop_in_firefox(paths) {
    const below = (path) => (statSync(path).isDirectory()
      ? readdirSync(path).flatMap((name) => below(join(path, name))) : [path]);
    const found = paths.flatMap((top) =>
      below(top).map((path) => [path, relative(dirname(top), path)]));
    const input = await this.page.evaluateHandle(() => document.body.appendChild(
      Object.assign(document.createElement("input"), { type: "file", multiple: true })));
    await input.asElement().setInputFiles(found.map(([path]) => path));
    await input.evaluate((element, names) => {
      const files = [...element.files].map((file, i) => new File([file], names[i], file));
      const event = new Event("drop", { bubbles: true, cancelable: true });
      event.dataTransfer = { types: ["Files"], items: [], files, getData: () => "" };
      element.remove();
      document.querySelector("main").dispatchEvent(event);
    }, found.map(([, name]) => name));
  }

  // The file that `act` makes the browser save.
  async downloaded(act) {
    const coming = this.page.waitForEvent("download");
    await act();
    return (await coming).path();
  }

  async picture(name) {
    await this.page.waitForTimeout(250); // what moves has come to rest
    await this.page.screenshot({ path: join(this.desk.out, `${name}.png`) });
  }

  // Fails with what would keep somebody from using this page.
  async check_access() {
    await this.page.evaluate(this.desk.axe);
    const found = await this.page.evaluate(() => window.axe.run(document, {
      resultTypes: ["violations"] }));
    const serious = found.violations.filter(({ impact }) => /serious|critical/.test(impact));
    assert.deepEqual(serious.map(({ id, nodes }) => `${id}: ${nodes.map((node) =>
      node.html.slice(0, 160)).join("\n  ")}`), []);
  }

  async leave() {
    await this.page.context().close();
    assert.deepEqual(this.faults, [], "errors in the page");
  }
}
