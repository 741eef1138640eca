// Small files of known kinds, made here so that the tree needs no binary ones.

export function two_pages() {
  const page = (stream) => `<</Type/Page/Parent 2 0 R/MediaBox[0 0 300 120]` +
    `/Contents ${stream} 0 R` +
    "/Resources<</Font<</F<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>>>>>>>";
  const text = (words) => {
    const stream = `BT /F 24 Tf 40 50 Td (${words}) Tj ET`;
    return `<</Length ${stream.length}>>\nstream\n${stream}\nendstream`;
  };
  const objects = ["<</Type/Catalog/Pages 2 0 R>>", "<</Type/Pages/Kids[3 0 R 4 0 R]/Count 2>>",
    page(5), page(6), text("First page"), text("Second page")];
  let pdf = "%PDF-1.4\n";
  let index = `xref\n0 ${objects.length + 1}\n0000000000 65535 f \n`;
  objects.forEach((object, i) => {
    index += `${String(pdf.length).padStart(10, "0")} 00000 n \n`;
    pdf += `${i + 1} 0 obj\n${object}\nendobj\n`;
  });
  return `${pdf}${index}trailer<</Size ${objects.length + 1}/Root 1 0 R>>\n` +
    `startxref\n${pdf.length}\n%%EOF\n`;
}

// Runs in a page: records a second of colours as WebM, and returns its bytes.
export async function record_film() {
  const canvas = document.body.appendChild(document.createElement("canvas"));
  const pen = canvas.getContext("2d");
  const recorder = new MediaRecorder(canvas.captureStream(), { mimeType: "video/webm" });
  const pieces = [];
  recorder.ondataavailable = ({ data }) => data.size > 0 && pieces.push(data);
  recorder.start(100);
  for (let frame = 0; frame < 600 && (frame < 10 || pieces.length < 3); frame += 1) {
    pen.fillStyle = `hsl(${170 + frame * 8} 55% 45%)`;
    pen.fillRect(0, 0, canvas.width, canvas.height);
    await new Promise((resolve) => { setTimeout(resolve, 100); });
  }
  await new Promise((resolve) => { recorder.onstop = resolve; recorder.stop(); });
  canvas.remove();
  return [...new Uint8Array(await new Blob(pieces).arrayBuffer())];
}
