// Steps that the journeys on a new server share.

import assert from "node:assert/strict";

export const dialog_of = ({ page }) => page.getByRole("dialog").last();
export const is_closed = ({ page }) => page.getByRole("dialog").first()
  .waitFor({ state: "detached" });

// As somebody without a mouse does it.
export const press = ({ page }, name, role = "button") =>
  page.getByRole(role, { name, exact: true }).press("Enter");

// A picture of what is open, on a wide screen and on a telephone in the dark.
export async function look_at(person, name) {
  const { page } = person;
  await person.picture(`new-${name}`);
  await person.check_access();
  await page.setViewportSize({ width: 375, height: 720 });
  await page.emulateMedia({ colorScheme: "dark" });
  await person.picture(`new-${name}-phone`);
  assert.deepEqual(await page.evaluate(() => [document.documentElement,
    ...document.querySelectorAll("dialog")].filter((each) => each.scrollWidth > each.clientWidth)
    .map((each) => each.tagName)), [], `${name} is too wide`);
  await page.setViewportSize({ width: 1200, height: 800 });
  await page.emulateMedia({ colorScheme: "light" });
  assert.equal(await page.locator("main u, main i, dialog u, dialog i, b b").count(), 0, "markup");
}
