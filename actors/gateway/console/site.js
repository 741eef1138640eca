// Where the gateway is in the addresses of this browser. A proxy may serve it under a sub-path.

// "" or "/files". The page names this script relative to itself, so its address tells.
export const site = new URL(import.meta.url).pathname.replace(/(\/assets\/\w+)?\/[^/]*$/, "");
export const logo_address = site + "/icon.svg";
// "/" for the console, "/s/CODE" for the page of a link.
export const page_path = () => location.pathname.slice(site.length);
