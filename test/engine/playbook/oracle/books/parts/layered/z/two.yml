from: z/two.yml
