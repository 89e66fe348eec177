/** @fileoverview The types of those parts of the libraries that the console uses. @externs */

/** @const */
var preact = {};
/** @param {...*} parts @return {*} */
preact.h = function(parts) {};
/** @param {*} view @param {!Element} parent */
preact.render = function(view, parent) {};

/** @const */
var preactHooks = {};
/** @param {*} first @return {!Array<?>} */
preactHooks.useState = function(first) {};
/** @param {function(): *} effect @param {!Array<*>} inputs */
preactHooks.useEffect = function(effect, inputs) {};

/** @const */
var htm = {};
/** @param {!Function} h @return {function(!ITemplateArray, ...*): *} */
htm.bind = function(h) {};

class uPlot {
  /** @param {!Object} options @param {!Array<!Array<?number>>} data @param {!HTMLElement} parent */
  constructor(options, data, parent) {
    /** @type {!Array<!Array<?number>>} */
    this.data;
  }
  /** @param {!Array<!Array<?number>>} data */
  setData(data) {}
  /** @param {{width: number, height: number}} size */
  setSize(size) {}
  redraw() {}
  destroy() {}
}

/** The compiler knows it only as a property of the window. @const {!Storage} */
var sessionStorage;
