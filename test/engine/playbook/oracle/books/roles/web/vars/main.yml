colour: vars colour
