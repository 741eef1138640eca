// Links for strangers, and sharing with other users.

import assert from "node:assert/strict";

import { dfsctl, names_in_zip, odd_name, rest_as, with_cluster } from "./furnish.mjs";
import { record_film } from "./samples.mjs";

const phone = { viewport: { width: 375, height: 720 }, colorScheme: "dark" };
const in_an_hour = () => JSON.stringify({ expires_ms: Date.now() + 3600000 });

async function sends_a_folder_to_a_stranger({ desk, user, home }) {
  const owner = await desk.person(user);
  await owner.go(`/files${home}`);
  await owner.row("trip").click({ button: "right" });
  await owner.click("Share", "menuitem");
  await owner.click("30 days");
  await owner.page.getByLabel("Password (optional)").fill("open up");
  await owner.page.getByLabel("How often").fill("5");
  await owner.picture("share");
  await owner.check_access();
  await owner.click("Create link");
  const url = await owner.page.getByRole("textbox", { name: "Link" }).inputValue();
  await owner.page.keyboard.press("Escape");

  const stranger = await desk.person(null, { url: `${url}.`, ...phone });
  const { page } = stranger;
  for (const password of ["a guess", "open up"]) {
    await page.getByLabel("Password").fill(password);
    await page.keyboard.press("Enter");
    if (password === "a guess") await stranger.text("This is not the password.");
  }
  await page.getByRole("link", { name: "day 1.txt" }).waitFor();
  await stranger.picture("link-folder-phone");
  await stranger.check_access();
  await stranger.click("deeper", "link");
  await stranger.click("map.txt", "link");
  await page.locator("pre", { hasText: "Here" }).waitFor();
  await stranger.click("Close");
  const all = await stranger.downloaded(() => stranger.click("Download all", "link"));
  assert.ok(names_in_zip(all).includes("deeper/map.txt"));

  await owner.click("Links", "link");
  await owner.text("1 / 5");
  await owner.picture("links");
  await owner.check_access();
  await owner.click("End link: trip");
  await owner.click("End link");
  await owner.text("No links");
  await page.reload();
  await stranger.text("This link does not work");
  await stranger.click("中文");
  await stranger.picture("link-ended");
  await stranger.check_access();
  await stranger.leave();
  await owner.leave();
}

async function a_stranger_plays_a_film({ desk, home, api }) {
  const stranger = await desk.person(null, { url: `${desk.url}/s/damaged` });
  const { page } = stranger;
  await stranger.text("This link does not work");
  await api("PUT", "files", `${home}/sea.webm`, Buffer.from(await page.evaluate(record_film)));
  const plays = () => page.locator("video").evaluate(async (film) => {
    const next = (name) => new Promise((resolve, reject) => {
      film.addEventListener(name, resolve);
      setTimeout(() => reject(new Error(`the film has no ${name}`)), 30000);
    });
    film.muted = true;
    await Promise.all([next("timeupdate"), film.play()]);
    film.pause();
    film.currentTime = 0.3;
    await next("seeked");
    return film.videoWidth;
  });
  // A short link, one that a program has made, and the film by itself.
  const links = [];
  for (const kind of ["link", "share"]) {
    links.push((await (await api("POST", kind, `${home}/sea.webm`, in_an_hour())).json()).url);
    await page.goto(new URL(links.at(-1), desk.url).href);
    await page.getByRole("heading", { name: "sea.webm" }).waitFor();
    assert.equal(await plays(), 300);
  }
  await stranger.picture("link-film");
  await stranger.check_access();
  await page.goto(`${new URL(links[0], desk.url)}/files`, { waitUntil: "commit" });
  // The page that the browser builds runs no script, so it has no events.
  for (let i = 0; await page.locator("video").evaluate((film) => film.videoWidth) !== 300; i += 1) {
    assert.ok(i < 300, "the film loads");
    await page.waitForTimeout(100);
  }
  await stranger.picture("film-alone");
  await stranger.leave();
}

async function shares_a_folder_with_another_user({ desk, user, home }) {
  const owner = await desk.person(user);
  const { page } = owner;
  await owner.go(`/files${home}`);
  await owner.row("trip").click();
  await owner.click("Share");
  await owner.click("With users or groups");
  await owner.text("No other user has rights");
  await page.getByLabel("User name").fill("admin");
  await page.getByLabel("May").selectOption("write");
  await page.getByRole("dialog").getByRole("button", { name: "Share", exact: true }).click();
  await page.locator(".people", { hasText: "read and change" }).waitFor();
  await owner.picture("share-users");
  await owner.check_access();
  assert.match(dfsctl("acl", "get", `${home}/trip/deeper/map.txt`), /user:admin:rw-/);
  await owner.click("Stop sharing: admin");
  await owner.text("No other user has rights");
  await owner.leave();
}

async function finds_what_another_user_has_shared({ desk, admin, user }) {
  const person = await desk.person(user);
  const { page } = person;
  await person.click("Shared with me", "link");
  await person.text("Nothing is shared with you");

  const owner = await rest_as(desk.url, admin);
  const folder = `/office-${Date.now().toString(36)}`;
  const share = (name, right) => owner("POST", "access", `${folder}/${name}`,
    JSON.stringify({ user: user.split(":")[0], right }));
  for (const name of ["plans/2027/spring.txt", odd_name, "secret.txt"]) {
    await owner("PUT", "files", `${folder}/${name}`, "From the office\n");
  }
  dfsctl("chmod", "700", folder);
  await share("plans", "write");
  await share(odd_name, "read");
  await page.reload();
  await person.row("plans").getByText("read and change").waitFor();
  await person.row(odd_name).getByText("admin").waitFor();
  assert.equal(await page.locator("tbody tr").count(), 2);
  await person.picture("shared-with-me");
  await person.check_access();
  await person.click(odd_name, "link");
  await page.locator("pre", { hasText: "From the office" }).waitFor();
  await person.picture("shared-file");
  await person.click("Close");
  await person.click("plans", "link");
  await person.row("2027").waitFor();

  await share("plans", "none");
  await page.setViewportSize(phone.viewport);
  await person.click("Shared with me", "link");
  await person.row(odd_name).waitFor();
  assert.equal(await page.locator("tbody tr").count(), 1);
  await person.picture("shared-with-me-phone");
  await share(odd_name, "none");
  await person.leave();
}

export default with_cluster(sends_a_folder_to_a_stranger, a_stranger_plays_a_film,
  shares_a_folder_with_another_user, finds_what_another_user_has_shared);
