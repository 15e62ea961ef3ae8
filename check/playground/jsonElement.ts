/** A value as an HTML element. No text in the value can end the element or start another one. */
export const jsonElement = (id: string, value: object): string =>
  `<script id="${id}" type="application/json">${JSON.stringify(value).replaceAll(/<(?=[/!])/g, "\\u003c")}</script>`
