// Follows a tenant's streams from a browser. See docs/develop/tenants.md.

async function follow(node, token, from, show) {
  for (;;) {
    const response = await fetch(`${node}/api/v1/entries?prefix=acme:&from=${from}&waitMs=20000`,
      { headers: { Authorization: `Bearer ${await token()}` } });
    const page = await response.json();
    if (!response.ok) throw new Error(page.detail);
    page.entries.forEach(show);
    from = page.next;
  }
}
