// Two administrators add a second factor:
// node factor_journey.mjs OUT CONSOLE PASSWORD_OF_ADMIN FIRST_PASSWORD_OF_BOSS PICTURE_FILE

import { execFileSync } from "node:child_process";
import { Desk } from "./browser.mjs";

const [out, url, password, first, path] = process.argv.slice(2);
const output_of = (program, ...words) => execFileSync(program, words).toString().trim();
const desk = new Desk(out, url);
await desk.open();
try {
  const person = await desk.person("");
  const { page } = person;
  const send = async (fields) => {
    for (const [name, value] of Object.entries(fields)) {
      await page.locator(`input[name=${name}]`).fill(value);
    }
    await page.keyboard.press("Enter");
  };
  const choose = async (menu, name) => {
    await person.click(menu);
    await page.getByRole("menuitem", { name }).click();
  };
  // Returns the codes for recovery.
  const scan = async () => {
    await page.getByRole("img", { name: "QR code" }).screenshot({ path });
    await person.picture("second-factor");
    await person.check_access();
    const uri = new URL(output_of("zbarimg", "--nodbus", "-q", "--raw", path));
    await send({ code: output_of("oathtool", "--totp", "-b", uri.searchParams.get("secret")) });
    const codes = await page.getByRole("region", { name: "Codes for recovery" }).innerText();
    await person.click("Done");
    return codes.split("\n");
  };
  const agree = async () => {
    await page.locator("dialog button.primary").click();
    await page.locator("dialog").waitFor({ state: "detached" });
  };
  await page.goto(url);
  await send({ user: "admin", password });
  await choose("admin", "Second factor");
  await send({ password });
  const recovery = await scan();
  await page.goto(`${url}#/cluster/users`);
  await person.click("Demand a second factor");
  await agree();
  await choose("admin", "Log out");

  await send({ user: "boss", password: first });
  await scan();
  await person.text("Choose your own password");
  await send({ password: "my own one 3", again: "my own one 3" });
  await choose("boss", "Log out");

  await send({ user: "admin", password });
  await send({ code: "12345" });
  await person.text("This code is wrong");
  await send({ code: recovery[0] });
  await choose("admin", "Change password");
  await send({ old: password, password: "my own one 4", again: "my own one 4" });
  await send({ code: recovery[1] });
  await person.text("Your password is changed");
  await page.goto(`${url}#/cluster/users`);
  await page.getByRole("row", { name: "boss" }).getByRole("button").click();
  await page.getByRole("menuitem", { name: "Remove the second factor" }).click();
  await agree();
  await person.click("Demand no second factor");
  await agree();
  await choose("admin", "Second factor");
  await send({ password: "my own one 4", code: recovery[2] });
  await page.locator("dialog").waitFor({ state: "detached" });
  await person.leave();
} finally {
  await desk.close();
}
