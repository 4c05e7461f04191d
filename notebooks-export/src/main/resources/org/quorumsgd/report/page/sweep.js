/* The result of a sweep over its parameters: a curve for one, a heat map for two. Its data are those of Sweep.java. */
'use strict';
const Sweep = (() => {
  const {el, svg, format, pressable, remember} = Quorum;
  const [HEIGHT, LEFT, RIGHT, TOP, BOTTOM] = [340, 84, 16, 12, 48];
  const LETTER = 7.2;
  /** Viridis, from low to high. */
  const RAMP = [[68, 1, 84], [59, 82, 139], [33, 145, 140], [94, 201, 98], [253, 231, 37]];
  /** A run that is about to diverge must not leave all others one colour. */
  const WIDEST = 1e4;
  const [NONE, BEST] = ['', ''];

  // The reader's choices outlast new data. Axes go by their names, and `fixed` has the values of the further ones.
  const chosen = {x: null, y: null, measure: 'result', fixed: {}, opened: null};
  let sweep;
  let host;
  let runsOf;

  const measures = () => ({
    result: {name: sweep.metric.name, of: point => point.result},
    spread: {name: 'spread', of: point => point.spread},
    diverged: {name: 'share of diverged seeds', of: point => [point.diverged], limits: [0, 1]},
  });
  const isWide = (low, high) => low > 0 && high > 30 * low;
  const short = (text, pixels) => (text.length > pixels / LETTER ? text.slice(0, pixels / LETTER - 1) + '…' : text);
  const side = point => (point?.stability == null ? null : point.stability >= 1);
  const text = (x, y, anchor, content, more) => svg('text', {x, y, 'text-anchor': anchor, ...more}, content);
  const line = (x1, y1, x2, y2, style) => svg('line', {x1, y1, x2, y2, class: style});

  /** Fewer diverged seeds come first, as in the ranking. */
  function compare(one, other) {
    const cost = ({result: [mean]}) => (mean == null ? Infinity : sweep.metric.higherIsBetter ? -mean : mean);
    return (one.diverged ?? 2) - (other.diverged ?? 2) || cost(one) - cost(other) || 0;
  }

  /** Returns the point that stands for each combination of some axes' values, by their positions. */
  function pointsOver(axes) {
    const isWanted = point => sweep.axes.every(({name, values}, axis) =>
      axes.includes(axis) || !values.includes(chosen.fixed[name]) || values[point.at[axis]] === chosen.fixed[name]);
    return new Map(sweep.points.filter(isWanted).sort(compare).reverse().map(point => [axes.map(axis => point.at[axis]).join(), point]));
  }

  const settingsOf = point => sweep.axes.map(({name, values}, axis) => `${name} = ${values[point.at[axis]]}`).join(', ');

  /** Lets a click on a point's node list its runs. */
  function opening(point, node) {
    node.setAttribute('aria-label', settingsOf(point));
    node.addEventListener('click', () => {
      chosen.opened = settingsOf(point);
      draw();
    });
    return pressable(node);
  }

  function told(point, measure) {
    return svg('title', null, [settingsOf(point), `${measure.name}: ${format(measure.of(point)[0], 4)}`,
      point.diverged > 0 && `${format(100 * point.diverged, 3)} % of the seeds diverged`, side(point) && 'unstable in theory'].filter(Boolean).join('\n'));
  }

  /** Maps values to [0, 1], by their logarithms if they span decades. */
  function scale(values, [low, high] = [Math.min(...values), Math.max(...values)]) {
    const isLog = isWide(low, high);
    const [forth, back] = isLog ? [Math.log, Math.exp] : [Number, Number];
    return {
      low, high, isLog,
      share: value => (high > low ? (forth(value) - forth(low)) / (forth(high) - forth(low)) : .5),
      value: share => back(forth(low) + share * (forth(high) - forth(low))),
    };
  }

  /** The name of the horizontal axis, and as many of its values as have room. */
  function bottom({name, values}, place, width, left = LEFT) {
    let end = -Infinity;
    const room = Math.max(12 * LETTER, (width - left - RIGHT) / values.length - 6);
    return [text((left + width - RIGHT) / 2, HEIGHT - 6, 'middle', name), ...values.flatMap((value, at) => {
      const half = LETTER / 2 * short(value, room).length;
      if (place(at) - half < end) return [];
      end = place(at) + half + 6;
      return [text(place(at), HEIGHT - BOTTOM + 18, 'middle', short(value, room))];
    })];
  }

  const upright = name => text(0, 0, 'middle', name, {transform: `translate(12 ${(TOP + HEIGHT - BOTTOM) / 2}) rotate(-90)`});

  function curve(x, measure, width) {
    const axis = sweep.axes[x];
    const points = [...pointsOver([x]).values()].sort((one, other) => one.at[x] - other.at[x]);
    const numbers = axis.values.map((value, at) => (axis.isNumeric ? Number(value) : at));
    const across = scale(numbers);
    const place = at => LEFT + 20 + across.share(numbers[at]) * (width - LEFT - RIGHT - 40);
    const drawn = points.filter(point => measure.of(point)[0] != null);
    const up = scale(drawn.flatMap(measure.of), measure.limits);
    const height = value => HEIGHT - BOTTOM - 8 - up.share(value) * (HEIGHT - BOTTOM - TOP - 32);
    const path = (some, part) => some.map(point => `${place(point.at[x])},${height(measure.of(point)[part] ?? measure.of(point)[0])}`).join(' ');
    const limits = points.slice(1).map((point, at) => [points[at], point]).filter(pair => axis.isNumeric && pair.every(each => side(each) != null) && side(pair[0]) !== side(pair[1]))
      .map(([one, other]) => (place(one.at[x]) + place(other.at[x])) / 2);
    const ticks = drawn.length ? [...new Set([0, .25, .5, .75, 1].map(up.value))] : [];
    return {
      nodes: [
        ...ticks.flatMap(tick => [line(LEFT, height(tick), width - RIGHT, height(tick), 'grid'), text(LEFT - 6, height(tick) + 4, 'end', format(tick, 3))]),
        ...(axis.isNumeric
          ? [svg('polygon', {class: 'band', points: `${path(drawn, 1)} ${path([...drawn].reverse(), 2)}`}), svg('polyline', {class: 'mean', points: path(drawn, 0)})]
          : drawn.map(point => svg('polyline', {class: 'mean', points: `${path([point], 1)} ${path([point], 2)}`}))),
        ...drawn.map(point => opening(point, svg('circle', {cx: place(point.at[x]), cy: height(measure.of(point)[0]), r: 4}, told(point, measure)))),
        ...points.filter(point => point.diverged > 0).map(point => opening(point, svg('g', {class: 'lost'}, text(place(point.at[x]), TOP + 10, 'middle', '×'), told(point, measure)))),
        ...limits.map(at => line(at, TOP, at, HEIGHT - BOTTOM, 'limit')),
        ...bottom(axis, place, width), upright(measure.name),
      ],
      legend: ['The band goes from the lowest seed to the highest.'],
    };
  }

  function shade(share) {
    const position = Math.max(0, Math.min(1, share)) * (RAMP.length - 1);
    const at = Math.min(RAMP.length - 2, Math.floor(position));
    return `rgb(${RAMP[at].map((value, part) => Math.round(value + (position - at) * (RAMP[at + 1][part] - value))).join(' ')})`;
  }

  function heatMap(x, y, measure, width) {
    const points = pointsOver([x, y]);
    const [columns, rows] = [x, y].map(axis => sweep.axes[axis].values);
    const margin = Math.max(LEFT, Math.min(width / 3, 32 + LETTER * Math.max(...rows.map(value => value.length))));
    const [w, h] = [(width - margin - RIGHT) / columns.length, (HEIGHT - TOP - BOTTOM) / rows.length];
    const corner = (column, row) => [margin + column * w, HEIGHT - BOTTOM - (row + 1) * h];
    const values = [...points.values()].map(point => measure.of(point)[0]).filter(value => value != null);
    const all = scale(values, measure.limits);
    const colours = all.isLog ? scale(values, [all.low, Math.min(all.high, WIDEST * all.low)]) : all;
    const cells = [...points.values()].map(point => {
      const [left, top] = corner(point.at[x], point.at[y]);
      const [value] = measure.of(point);
      const share = value == null ? null : colours.share(value);
      const words = [w > 56 && h > 14 && value != null && format(value, 3), point.diverged > 0 && '×'].filter(Boolean).join(' ');
      return opening(point, svg('g', {class: ['cell', point.diverged > 0 && 'lost', side(point) && 'unstable'].filter(Boolean).join(' ')},
        svg('rect', {x: left, y: top, width: w, height: h, ...(share == null ? {} : {style: `fill: ${shade(share)}`})}),
        text(left + w / 2, top + h / 2 + 4, 'middle', words, share == null ? {} : {style: `fill: ${share > .55 ? '#000' : '#fff'}`}), told(point, measure)));
    });
    const limits = [...points.values()].filter(point => side(point) != null).flatMap(point => {
      const [column, row] = [point.at[x], point.at[y]];
      const [left, top] = corner(column, row);
      const differs = (...at) => side(points.get(at.join())) === !side(point);
      return [differs(column + 1, row) && [left + w, top, left + w, top + h], differs(column, row + 1) && [left, top, left + w, top]].filter(Boolean);
    });
    const every = Math.ceil(14 / h);
    return {
      nodes: [...cells, ...['halo', 'limit'].flatMap(style => limits.map(ends => line(...ends, style))),
        ...bottom(sweep.axes[x], at => margin + (at + .5) * w, width, margin), upright(sweep.axes[y].name),
        ...rows.flatMap((value, row) => (row % every ? [] : [text(margin - 6, corner(0, row)[1] + h / 2 + 4, 'end', short(value, margin - 24))]))],
      legend: values.length ? [format(colours.low, 3), el('span', {class: 'ramp', style: `background: linear-gradient(90deg, ${[0, .25, .5, .75, 1].map(shade)})`}),
        format(colours.high, 3) + (colours.high < all.high ? ' and more' : '') + (colours.isLog ? ' (logarithmic)' : '')] : [],
    };
  }

  /** options: [[value, text]] */
  const choice = (name, options, value, choose) => el('label', {class: 'choice'}, name, el('select', {'aria-label': name, onchange: event => {
    choose(event.target.value);
    draw();
  }}, ...options.map(([each, words]) => el('option', {value: each, selected: each === value ? '' : null}, words))));

  function draw() {
    const names = sweep.axes.map(({name}) => name);
    const x = Math.max(0, names.indexOf(chosen.x));
    const others = names.filter((_, axis) => axis !== x);
    const y = chosen.y === NONE ? -1 : names.indexOf(others.includes(chosen.y) ? chosen.y : others[0]);
    const measure = measures()[chosen.measure];
    const width = Math.max(320, Math.min(1000, host.clientWidth - 24));
    const {nodes, legend} = y < 0 ? curve(x, measure, width) : heatMap(x, y, measure, width);
    const plot = svg('svg', {viewBox: `0 0 ${width} ${HEIGHT}`, width, role: 'group', 'aria-label': measure.name, class: y < 0 ? 'curve' : 'heat-map'}, ...nodes);
    const opened = sweep.points.find(point => settingsOf(point) === chosen.opened);
    const plain = values => values.map(value => [value, value]);
    host.replaceChildren(el('figure', null,
      el('figcaption', null, `${measure.name[0].toUpperCase() + measure.name.slice(1)} over ${[names[x], names[y]].filter(Boolean).join(' and ')}`),
      el('div', {class: 'links'},
        choice('show', Object.entries(measures()).map(([key, {name}]) => [key, name]), chosen.measure, value => (chosen.measure = value)),
        ...(others.length ? [
          choice('across', plain(names), names[x], value => (chosen.x = value)),
          choice('up', [...plain(others), [NONE, 'none: a curve']], names[y] ?? NONE, value => (chosen.y = value))] : []),
        ...sweep.axes.filter((_, axis) => axis !== x && axis !== y).map(({name, values}) =>
          choice(name, [[BEST, 'the best'], ...plain(values)], chosen.fixed[name] ?? BEST, value => (chosen.fixed[name] = value)))),
      plot,
      el('div', {class: 'strip-legend'}, ...legend, plot.querySelector('.lost') && el('span', null, '× Seeds diverged.'),
        plot.querySelector('.limit') && el('span', null, 'The dashed line parts what is stable in theory from what is not.')),
      opened && el('div', {class: 'opened'}, el('strong', null, 'The runs with ' + chosen.opened), runsOf(opened.group))));
  }

  /** data: null if the runs have no parameters to plot over. `linksOf` gives a node with the runs of a configuration. */
  function show(part, data, linksOf) {
    if (!host) remember('sweep', chosen);
    const isSame = JSON.stringify(data) === JSON.stringify(sweep);
    [host, sweep, runsOf] = [part, data, linksOf];
    if (!sweep) host.replaceChildren();
    else if (!isSame || chosen.opened) draw();
  }

  return {show};
})();
