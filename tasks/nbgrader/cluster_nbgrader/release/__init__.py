"""From a teacher's notebooks to what students get."""
