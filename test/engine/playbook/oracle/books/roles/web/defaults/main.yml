greeting: default greeting
colour: default colour
