// The statements of a policy that the simple form makes. All other statements stay as they are.

const reading = ["s3:GetBucketLocation", "s3:ListBucket", "s3:GetObject"];
const actions = { download: ["s3:GetObject"], read: reading,
  write: [...reading, "s3:PutObject", "s3:DeleteObject", "s3:AbortMultipartUpload",
    "s3:ListBucketMultipartUploads", "s3:ListMultipartUploadParts"] };
const policy_bytes_max = 20 * 1024;

// who: "everybody", "user" or "group". right: "download", "read" or "write".
export function statement_of({ who, name, right }, bucket) {
  const objects = `arn:aws:s3:::${bucket}/*`;
  return { Effect: "Allow",
    Principal: { AWS: who === "everybody" ? "*" : `arn:aws:iam:::${who}/${name}` },
    Action: actions[right],
    Resource: right === "download" ? [objects] : [`arn:aws:s3:::${bucket}`, objects] };
}

// Null unless the form would make exactly this statement.
export function grant_in(statement, bucket) {
  const [, who = "everybody", name = ""] =
    /^arn:aws:iam:::(user|group)\/(.+)$/.exec(statement?.Principal?.AWS) ?? [];
  return Object.keys(actions).map((right) => ({ who, name, right })).find((grant) =>
    JSON.stringify(statement_of(grant, bucket)) === JSON.stringify(statement)) ?? null;
}

// Null if JavaScript would not write the same policy again, as with a very large number.
export function policy_in(text) {
  if (!text) return { Version: "2012-10-17", Statement: [] };
  try {
    const policy = JSON.parse(text);
    const plain = text.replace(/("(?:[^"\\]|\\.)*")|\s+/g,
      (_, quoted) => (quoted ? JSON.stringify(JSON.parse(quoted)) : ""));
    if (plain !== JSON.stringify(policy)) return null;
    return { ...policy, Statement: [policy.Statement].flat() };
  } catch {
    return null;
  }
}

// Empty without statements.
export function policy_text(policy, statements) {
  if (statements.length === 0) return "";
  const whole = { ...policy, Statement: statements };
  const indented = JSON.stringify(whole, null, 2);
  return new Blob([indented]).size <= policy_bytes_max ? indented : JSON.stringify(whole);
}
