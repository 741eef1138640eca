// The simple forms of a bucket take only what they can write again.

import assert from "node:assert/strict";
import { test } from "node:test";

import { grant_in, policy_in, policy_text,
  statement_of } from "../../actors/gateway/console/policy_grants.js";
import { cors_form, events_form, lifecycle_form,
  simple_fields } from "../../actors/gateway/console/rule_forms.js";
import { node, xml_of } from "../../actors/gateway/console/xml_tree.js";

test("the form for a policy takes only its own statements", () => {
  const grant = { who: "group", name: "a/\"b", right: "write" };
  const own = statement_of(grant, "box");
  assert.deepEqual(grant_in(own, "box"), grant);
  for (const other of [{ ...own, Condition: {} }, { ...own, Effect: "Deny" }, { ...own, Sid: "x" },
    statement_of(grant, "other"), null]) assert.equal(grant_in(other, "box"), null);
  const text = policy_text({ Id: "kept" }, [own, { Effect: "Deny" }]);
  assert.equal(policy_text(policy_in(text), policy_in(text).Statement), text);
  assert.equal(policy_in('{"Statement": {"Sid": "\\u0061 b"}}').Statement[0].Sid, "a b");
  for (const lossy of ['{"a": 9007199254740993}', '{"a": 1, "a": 2}', "{"]) {
    assert.equal(policy_in(lossy), null);
  }
});

test("the forms for rules refuse a rule with more in it", () => {
  for (const [form, fields] of [
    [lifecycle_form, { id: "a", prefix: " <b>", enabled: "on", days: "3" }],
    [cors_form, { origins: "a, b", headers: "", exposed: "", GET: "on", seconds: "0" }],
    [events_form, { id: "", target: "hook", created: "on", suffix: ".png" }]]) {
    const rule = form.rule_of(fields);
    assert.deepEqual(form.rule_of(simple_fields(form, rule)), rule);
    assert.equal(simple_fields(form, node(rule.name, [rule.children, node("More", "1")])), null);
  }
  assert.equal(simple_fields(lifecycle_form, lifecycle_form.rule_of({ id: "a", prefix: "a\nb" })),
    null);
  assert.equal(xml_of(node("A", "<&\r")), "<A>&#60;&#38;&#13;</A>\n");
});
