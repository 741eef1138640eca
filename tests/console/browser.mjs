// A browser with somebody in front of it: logs in, drops files, takes pictures, finds what hinders.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

const wait_ms = 10000;

export class Desk {
  // `out` has node_modules and gets the pictures.
  constructor(out, url) {
    const require = createRequire(join(out, "package.json"));
    this.chromium = require("playwright-core").chromium;
    this.axe = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");
    Object.assign(this, { out, url });
  }

  async open() {
    this.browser = await this.chromium.launch({ executablePath: "/usr/bin/chromium",
      args: process.getuid() === 0 ? ["--no-sandbox"] : [] });
  }

  close() {
    return this.browser.close();
  }

  // A person of their own, with cookies of their own. What goes wrong in the page is kept.
  async person(name, options = {}) {
    const context = await this.browser.newContext({ viewport: { width: 1200, height: 800 },
      locale: "en-GB", acceptDownloads: true, ...options });
    context.setDefaultTimeout(wait_ms);
    const page = await context.newPage();
    const person = new Person(this, page);
    page.on("pageerror", (error) => person.faults.push(error.stack));
    page.on("console", (message) => {
      if (message.type() !== "error" || /Failed to load resource/.test(message.text())) return;
      person.faults.push(message.text());
    });
    await page.goto(this.url);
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
    await this.page.getByRole("grid").or(this.page.getByText("Nothing here yet")).waitFor();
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
    await client.detach();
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
