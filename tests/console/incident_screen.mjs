// Opens the console in an incident, and prints what its first screens say, as JSON.
// tests/system/incidents.py makes the incidents, and judges the words.
//   ZDFS_COOKIE=… node incident_screen.mjs FOLDER_FOR_PICTURES CONSOLE NAME CODE

import { Desk } from "./browser.mjs";

const [out, url, name, code] = process.argv.slice(2);
const desk = new Desk(out, url, 120000);

const read = (element) => ({ text: (element.querySelector(".said") ?? element).innerText,
  red: element.classList.contains("bad"),
  in_sight: element.getBoundingClientRect().bottom <= innerHeight });

await desk.open();
try {
  const person = await desk.person(null, { url: "about:blank" });
  const { page } = person;
  await page.context().addCookies([{ name: "zdfs", value: process.env.ZDFS_COOKIE, url }]);
  await page.goto(url);
  const first = page.locator(".alarm, .finding:visible").first();
  const landing = await first.evaluate(read);
  await person.picture(`incident-${name}-landing`);
  if (code !== "no-leader") {
    await person.go("/cluster");
    await page.locator(".health").waitFor();
  }
  await page.locator(`.finding[data-key^="${code}"]`).first().waitFor();
  const overview = await page.locator(".finding").first().evaluate(read);
  await person.picture(`incident-${name}`);
  await person.check_access();
  console.log(JSON.stringify({ landing, overview,
    roll: await page.locator(".unled tbody tr").allInnerTexts() }));
  await person.leave();
} finally {
  await desk.close();
}
