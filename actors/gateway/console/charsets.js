// Guesses the character set of a text from its first bytes.

// By the names of TextDecoder. Windows-1252 includes Latin-1, GB18030 includes GBK.
export const charsets = { "utf-8": "UTF-8", "utf-16le": "UTF-16 LE", "utf-16be": "UTF-16 BE",
  "windows-1252": "Latin-1", gb18030: "GBK", big5: "Big5", shift_jis: "Shift-JIS",
  "euc-kr": "EUC-KR", "windows-1251": "Windows-1251" };

// The pairs of bytes that stand for punctuation, kana and the most used Chinese characters.
const usual_pairs = {
  gb18030: (lead, trail) => lead >= 0xa1 && lead <= 0xd7 && trail >= 0xa1,
  shift_jis: (lead, trail) => lead >= 0x81 && lead <= 0x98 && trail >= 0x40,
};

const is_control = (code) => code < 32 && ![9, 10, 12, 13, 27].includes(code);

// `cut`: the file goes on, so the last letter may be incomplete.
export const decode = (bytes, charset, cut, fatal = false) =>
  new TextDecoder(charset, { fatal }).decode(bytes, { stream: cut });

// The text, if the bytes are one in this character set.
function text_in(bytes, charset, cut) {
  try {
    const text = decode(bytes, charset, cut, true);
    for (let i = 0; i < text.length; i += 1) if (is_control(text.charCodeAt(i))) return null;
    return text;
  } catch {
    return null;
  }
}

// The share of letters beyond ASCII that are usual pairs beside others. Accents stand alone.
function share_of(bytes, is_usual) {
  let [letters, usual, run] = [0, 0, 0];
  for (let i = 0; i < bytes.length; i += 1) {
    run = is_usual(bytes[i], bytes[i + 1]) ? run + 1 : 0;
    if (bytes[i] < 0x80) continue;
    letters += 1;
    usual += run === 2 ? 2 : Number(run > 2);
    i += 1;
  }
  return usual / letters;
}

// A key of `charsets`, or null if the bytes are no text.
export function guess_charset(bytes, cut) {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return "utf-16le";
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return "utf-16be";
  const fits = (charset) => text_in(bytes, charset, cut) !== null;
  if (bytes.includes(0)) {
    // Without a mark, the zeros of its blanks and line ends give UTF-16 away.
    const blanks = (charset) => text_in(bytes, charset, cut)?.match(/[ \n]/g)?.length ?? 0;
    const [little, big] = [blanks("utf-16le"), blanks("utf-16be")];
    if (Math.max(little, big) * 400 < bytes.length) return null;
    return little >= big ? "utf-16le" : "utf-16be";
  }
  try {
    decode(bytes, "utf-8", cut, true);
    return "utf-8";
  } catch {
    const asian = Object.keys(usual_pairs).find((charset) =>
      share_of(bytes, usual_pairs[charset]) > 0.5 && fits(charset));
    return asian ?? (fits("windows-1252") ? "windows-1252" : null);
  }
}
