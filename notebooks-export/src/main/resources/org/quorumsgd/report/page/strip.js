/* A picture of all agents at once. */
'use strict';

const Strip = (() => {
  const {el, colour, format} = Quorum;

  /** Every agent's distance to the centre as one row of colours, by its ratio to the root mean square of the round. */
  class Strip {
    constructor(host, place) {
      this.canvas = el('canvas', {class: 'strip', onmousemove: event => this.tell(event), onmouseleave: () => this.told.replaceChildren()});
      this.told = el('span');
      host.append(el('figure', {class: 'wide', style: `order: ${place}`},
        el('figcaption', null, el('span', null, 'Distance of each agent to the centre'),
          el('small', null, 'one row per agent, rounds from left to right')),
        this.canvas,
        el('div', {class: 'strip-legend'}, 'half the others’', el('span', {class: 'ramp'}), 'twice the others’', this.told)));
      new ResizeObserver(() => this.draw()).observe(this.canvas);
    }

    show({round, distance}) {
      // An agent that is alone in its group is its own centre.
      this.canvas.parentNode.style.display = distance.some(row => row.some(value => value > 0)) ? '' : 'none';
      this.round = round;
      this.distance = distance;
      this.typical = round.map((_, column) => {
        const measured = distance.map(row => row[column]).filter(value => value != null);
        return Math.hypot(...measured) / Math.sqrt(measured.length); // squares may leave the range of numbers
      });
      this.draw();
    }

    draw() {
      const {round, distance, canvas} = this;
      if (!round?.length || !canvas.clientWidth) return;
      this.rowHeight = Math.max(5, Math.min(20, Math.floor(240 / distance.length)));
      this.left = 52;
      const [width, height] = [canvas.clientWidth, this.rowHeight * distance.length];
      const scale = window.devicePixelRatio || 1;
      [canvas.width, canvas.height, canvas.style.height] = [width * scale, height * scale, height + 'px'];
      const pen = canvas.getContext('2d');
      pen.scale(scale, scale);
      const ramp = ['near', 'middle', 'far'].map(colour).map(rgb);
      const [first, last] = [round[0], round[round.length - 1]];
      this.x = value => this.left + (width - this.left) * (value - first) / Math.max(1, last - first);
      distance.forEach((row, agent) => row.forEach((value, column) => {
        if (value == null) return;
        const from = column === 0 ? this.left : (this.x(round[column - 1]) + this.x(round[column])) / 2;
        const to = column === round.length - 1 ? width : (this.x(round[column]) + this.x(round[column + 1])) / 2;
        pen.fillStyle = mixed(ramp, this.typical[column] > 0 ? Math.log2(value / this.typical[column]) : 0);
        pen.fillRect(from, agent * this.rowHeight, Math.ceil(to - from), this.rowHeight - (this.rowHeight > 8 ? 1 : 0));
      }));
      pen.fillStyle = colour('muted');
      pen.font = '12px system-ui';
      pen.textBaseline = 'middle';
      const every = Math.ceil(16 / this.rowHeight);
      for (let agent = 0; agent < distance.length; agent += every) {
        pen.fillText('agent ' + agent, 0, Math.min(height - 7, Math.max(7, (agent + .5) * this.rowHeight)));
      }
    }

    tell(event) {
      const {round, distance} = this;
      const agent = Math.floor(event.offsetY / this.rowHeight);
      const near = column => Math.abs(this.x(round[column]) - event.offsetX);
      const column = round.reduce((best, _, index) => (near(index) < near(best) ? index : best), 0);
      const value = distance[agent]?.[column];
      this.told.textContent = value == null ? ''
        : `round ${round[column]}, agent ${agent}: ${format(value, 3)}, ${format(value / this.typical[column], 3)} × root mean square`;
    }
  }

  const rgb = hex => [1, 3, 5].map(at => parseInt(hex.slice(at, at + 2), 16));

  /** position: -1 at the first of three colours, 1 at the last. */
  function mixed([low, middle, high], position) {
    const end = position < 0 ? low : high;
    const share = Math.min(1, Math.abs(position));
    return `rgb(${middle.map((value, at) => Math.round(value + share * (end[at] - value))).join(' ')})`;
  }

  return Strip;
})();
