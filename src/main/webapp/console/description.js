// The description of the API, in the server's Swagger UI. The server's own page has absolute paths, which fail behind a path prefix.

const base = new URL('.', location.href);
const viewer = new URL('openapi/ui/', base);

async function get(url) {
  const answer = await fetch(url);
  if (!answer.ok) throw new Error(`${url} answers with status ${answer.status}`);
  return answer;
}

function load(tag, properties) {
  return new Promise((onload, reject) => {
    const onerror = () => reject(new Error(`Cannot load ${properties.src ?? properties.href}`));
    document.head.append(Object.assign(document.createElement(tag), properties, { onload, onerror }));
  });
}

/** The names of the viewer's files change with each release of the server; its page has them. */
async function loadViewer() {
  const page = await (await get(viewer)).text();
  const files = (pattern) => [...page.matchAll(pattern)].map(([, name]) => new URL(name, viewer).href);
  await Promise.all([
    ...files(/src="([^"]+\.js)"/g).map((src) => load('script', { src })),
    ...files(/href="([^"]+\.css)"/g).map((href) => load('link', { rel: 'stylesheet', href })),
  ]);
  return Reflect.get(window, 'SwaggerUI').SwaggerUI;
}

async function describe() {
  const [show, answer] = await Promise.all([loadViewer(), get(new URL('openapi?format=JSON', base))]);
  const servers = [{ url: base.href.slice(0, -1) }];
  show({ spec: { ...await answer.json(), servers }, dom_id: '#description', deepLinking: true, validatorUrl: null });
}

describe().catch((error) => {
  document.getElementById('description').textContent = error.message;
});
