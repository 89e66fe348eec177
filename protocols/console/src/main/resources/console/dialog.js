/** @fileoverview Asks before each action. The browser's own dialog keeps the focus, and closes with Escape. */
import {html, messageOf, Problem, useEffect, useState} from './view.js';

/**
 * `kind` is `text`, `password`, `lines`, `checkbox` or `choice`. A checkbox has the value `on`, or none.
 * @typedef {{name: string, label: string, kind: string, value: (string|undefined), choices: (!Array<string>|undefined)}}
 */
export let Field;

/**
 * `perform` gets the values of the fields, and a signal that the dialog has closed. If it returns a text, the dialog shows that.
 * @typedef {{title: string, text: (string|undefined), verb: string, isDangerous: (boolean|undefined),
 *     fields: (!Array<!Field>|undefined), perform: function(!Object<string, string>, !AbortSignal): !Promise<*>}}
 */
export let Question;

/** @param {!Question} question */
export function ask(question) {
  const opener = document.activeElement;
  const dialog = /** @type {!HTMLDialogElement} */ (document.body.appendChild(document.createElement('dialog')));
  dialog.setAttribute('aria-label', question.title);
  const closing = new AbortController();
  dialog.addEventListener('close', () => {
    closing.abort();
    preact.render(null, dialog);
    dialog.remove();
    opener?.focus();
  });
  preact.render(html`<${Form} question=${question} dialog=${dialog} closed=${closing.signal} />`, dialog);
  dialog.showModal();
  const first = /** @type {?HTMLInputElement} */ (dialog.querySelector('input[type=text]'));
  first?.setSelectionRange(first.value.length, first.value.length);
}

// A question belongs to the page on which it was asked.
window.addEventListener('hashchange', () => {
  const open = /** @type {?HTMLDialogElement} */ (document.querySelector('dialog'));
  open?.close();
});

/** @param {{field: !Field}} props @return {*} */
export function Input({field: {name, label, kind, value, choices = []}}) {
  if (kind === 'checkbox')
    return html`<label class="field check"><input type="checkbox" name=${name} defaultChecked=${value === 'on'} />${label}</label>`;
  const control = kind === 'lines' ? html`<textarea name=${name} rows=${name === 'value' ? 10 : 3} spellcheck=${false} defaultValue=${value} />`
    : kind === 'choice' ? html`<select name=${name}>${choices.map(choice => html`<option>${choice}</option>`)}</select>`
    : html`<input type=${kind} name=${name} defaultValue=${value} spellcheck=${false} autocapitalize="off" />`;
  return html`<label class="field">${label}${control}</label>`;
}

/** @param {!Event} event of a form @return {!Object<string, string>} */
export function submitted(event) {
  event.preventDefault();
  return Object.fromEntries(new FormData(/** @type {!HTMLFormElement} */ (event.target)));
}

/** @param {{question: !Question, dialog: !HTMLDialogElement, closed: !AbortSignal}} props @return {*} */
function Form({question, dialog, closed}) {
  const isBusy = useState(false);
  const error = useState('');
  const result = useState('');
  useEffect(() => {
    if (result.value) dialog.querySelector('button')?.focus();
  }, [result.value]);

  /** @param {!Event} event */
  async function submit(event) {
    const values = submitted(event);
    if (isBusy.value) return;
    isBusy.set(true);
    error.set('');
    try {
      const answer = await question.perform(values, closed);
      if (typeof answer === 'string') result.set(answer);
      else dialog.close();
    } catch (failed) {
      error.set(messageOf(failed));
    }
    isBusy.set(false);
  }

  if (result.value) {
    return html`<h2>${question.title}</h2><pre>${result.value}</pre>
      <div class="row"><button class="main" onClick=${() => dialog.close()}>Close</button></div>`;
  }
  return html`
    <form onSubmit=${submit} autocomplete="off">
      <h2>${question.title}</h2>
      ${question.text && html`<p>${question.text}</p>`}
      ${question.fields?.map(field => html`<${Input} field=${field} />`)}
      <${Problem} text=${error.value} />
      <div class="row">
        <button type="button" onClick=${() => dialog.close()}>${isBusy.value ? 'Close' : 'Cancel'}</button>
        <button class=${question.isDangerous ? 'main danger' : 'main'} aria-busy=${isBusy.value}>${question.verb}${isBusy.value && '…'}</button>
      </div>
    </form>`;
}
